#!/usr/bin/env perl
# published.pl DIR - README.md of published results, from their tables: every claim with its two verdicts and a number for each; what each profile holds.
use strict;
use warnings;
use FindBin;
use lib $FindBin::Bin, "$FindBin::Bin/perl";
use Orw::Compare qw(is_side_study published_profiles published_rows published_tables tables_alone tests_loss);
use Orw::Losses qw(LOSSES loss_in_words);
use Orw::Tables qw(read_list read_provenance number tables_below);

die "published.pl: expected DIR\n" unless @ARGV == 1 && -d $ARGV[0];
my ($folder) = @ARGV;
my @profiles = published_profiles($folder);

# Each claim in a few words, and its example: the first line whose quantity and setting begin so.
my %EXAMPLE = (
    C1 => [ 'Digits become even', 'reward at the end', 'alpha=0.3' ],
    C2 => [ 'α prevents collapse', 'share of the most common digit', 'alpha=0\b' ],
    C3 => [ 'Reward falls with α', 'reward (-kB) at the end', 'alpha=0.3' ],
    C4 => [ 'Distance falls with α', 'velocity distance', 'alpha=0.3' ],
    C5 => [ 'α = 0 ends blank', 'share of nearly blank samples', 'alpha=0' ],
    C6 => [ 'A text steers', 'share judged right at the end', 'alpha=0' ],
    C7 => [ 'Online beats offline', 'reward gained online', 'alpha=0' ],
    C8 => [ 'ORW beats RAFT and ReFT', 'score above', '.* \KRAFT.*alpha=0\.\d+' ],
    C9 => [ 'Positions become right', 'share judged right at the end', '' ],
    C10 => [ 'Three rewards work', 'share judged right, gained', 'reward: detection' ],
    C11 => [ 'The theorems hold', 'T2', 'share of checks' ],
    C12 => [ 'τ sets speed and collapse', 'share of the rarest even digit', 'tau=[\d.]+' ],
    C13 => [ 'Colours become right', 'share judged right at the end', '' ]);

print <<'END';
# Published results

<!-- written by scripts/dev/publish-results.sh: do not edit -->

`./reproduce.sh verify` recomputes these verdicts; `./reproduce.sh figures --published --profile NAME` draws a profile's figures and report.
[The manual](../../docs/results.md#verdicts) has the rules, and what each version of them leaves untested.

END
claims();
short_runs();
profiles();

# For a cell of a table in Markdown.
sub cell { my ($text) = @_; $text =~ s/[\x00-\x1f\x7f]/ /g; $text =~ s/([\\`*_{}\[\]<>|~])/\\$1/g; return $text }
sub line { print '| ', join(' | ', @_), " |\n"; return }
sub head { line(@_); print '|---' x @_, "|\n"; return }

# A line per claim and data set. The two losses may come from different profiles; where a loss has several, it has further lines.
sub claims {
    my @rows = map { published_rows("$folder/$_/claims.tsv") } grep { !is_side_study($_) && !tables_alone($folder, $_) } @profiles;
    my (@lines, %marks);
    for my $whole (grep { $_->{quantity} eq 'the whole claim' } @rows) {
        my $data = $whole->{dataset} =~ s/[-:].*//r;
        for my $loss (grep { tests_loss($whole, $_) } LOSSES) {
            my ($line) = grep { $_->{claim} eq $whole->{claim} && $_->{data} eq $data && !$_->{$loss} } @lines;
            push @lines, $line = { claim => $whole->{claim}, data => $data } unless $line;
            $line->{$loss} = $whole;
            $marks{"$whole->{claim}: $whole->{mark}"} = 1 if $whole->{mark} ne '-';
        }
    }
    return unless @lines;
    print "## At a glance\n\nEach [claim](../../analysis/paper/claims.tsv) has a verdict for the paper's loss and one with our ",
        "[control variate](../../docs/methods.md#the-control-variate).\nBehind each stand its profile, the version of its rules and one of the numbers ",
        "that decide, with its 95 % interval. Profiles differ in more than the loss. Of two lines for the same data the upper one counts.\n\n";
    head('claim', 'data', map { loss_in_words($_) } LOSSES);
    for my $line (sort { substr($a->{claim}, 1) <=> substr($b->{claim}, 1) } @lines) {
        line(cell("$line->{claim} $EXAMPLE{ $line->{claim} }[0]"), cell($line->{data}), map { verdict($line->{$_}, $_, @rows) } LOSSES);
    }
    print "\n", %marks ? '† Until fresh seeds decide. ' . cell(join '; ', sort keys %marks) . ".\n\n" : '';
}

sub verdict {
    my ($whole, $loss, @rows) = @_;
    return 'not tested' unless $whole;
    return '**' . cell($whole->{$loss}) . '**' . ($whole->{mark} eq '-' ? '' : ' †') . cell(" ($whole->{profile}, rules $whole->{rules})" . example($whole, $loss, @rows));
}

# Comparisons of methods decide no claim, but what they show of the paper's loss is not kept back.
sub short_runs {
    my @rows = grep { $_->{quantity} eq 'the whole claim' && $_->{paper_loss} ne 'not tested' } published_rows("$folder/methods/claims.tsv") or return;
    print "The short runs of `methods` include the paper's loss at settings that were not tuned for it: ",
        cell(join ', ', map { "$_->{claim} $_->{paper_loss}" } @rows), ".\n\n";
}

# Of the loss that is not the main sweep's, settings begin with its name.
sub example {
    my ($whole, $loss, @rows) = @_;
    my (undef, $quantity, $setting) = @{ $EXAMPLE{ $whole->{claim} } };
    my @own = grep { "@$_{qw(claim profile dataset)}" eq "@$whole{qw(claim profile dataset)}" } @rows;
    my $name = loss_in_words($loss) . ': ';
    $name = '' unless grep { index($_->{setting}, $name) == 0 } @own;
    for my $row (@own) {
        next unless index($row->{quantity}, $quantity) == 0 && defined number($row->{ours}) && $row->{setting} =~ /^\Q$name\E\K$setting(?:, tau=\S+)?/;
        my $what = join ', ', grep { length } $quantity, $&;
        my $interval = defined number($row->{low}) ? ' (' . join(' to ', within($quantity, @$row{qw(low high)})) . ')' : '';
        return "; $what: $row->{ours}$interval, $row->{n} seeds" . ($row->{paper} eq '-' ? '' : "; paper: $row->{paper}");
    }
    return '';
}

# A share's interval ends at 0 and 1, as in the figures.
sub within { my ($quantity, @ends) = @_; return $quantity =~ /^share/ && $quantity !~ /gained/ ? map { $_ < 0 ? 0 : $_ > 1 ? 1 : $_ } @ends : @ends }

sub profiles {
    print "## Profiles\n\n`PROFILE/EXPERIMENT.tar.gz` holds the tables, configuration and commit of every run (the theorems' T7: `theory/tilts.tsv`).\n",
        "`PROFILE/samples` shows one seed per setting, where there is room. Hours were clocked beside other work.\n\n";
    head('all numbers', 'methods and settings compared', 'runs', 'CPU', 'core-hours');
    for my $profile (@profiles) {
        my @compared = map { m{/(\w+)-methods\.tsv\z} ? "[$1]($profile/$1-methods.tsv)" : () } tables_below("$folder/$profile", '*');
        line("[$profile]($profile/claims.tsv)" . (tables_alone($folder, $profile) ? ', no evidence for a claim' : ''), join(', ', @compared), machine($profile));
    }
}

# How many runs, on what, for how many core-hours.
sub machine {
    my ($profile) = @_;
    my $tables = published_tables("$folder/$profile");
    my @runs = map { tables_below($tables, '*', @$_, 'provenance.tsv') } [], [ 'runs', '*' ];
    my %cpu = map { $_->[0] eq 'cpu' ? ($_->[1] => 1) : () } map { read_provenance($_) } @runs;
    my $times = read_list("$folder/$profile/times.tsv", qw(when stage profile ranks seconds outcome));
    my $seconds = 0;
    $seconds += (number($_->[3]) // 0) * (number($_->[4]) // 0) for grep { $_->[1] =~ m{^run/} } $times ? @{ $times->{rows} } : ();
    return (scalar @runs, cell(join(', ', sort keys %cpu) || 'unknown'), sprintf '%.1f', $seconds / 3600);
}
