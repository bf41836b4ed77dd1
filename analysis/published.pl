#!/usr/bin/env perl
# published.pl DIR - the README.md of the published results in DIR, from their verdicts.tsv.
# published.pl --table DIR - the findings of the profile `evidence`, for docs/findings.md.
use strict;
use warnings;
use FindBin;
use lib "$FindBin::RealBin/lib";
use List::Util qw(uniq);
use Repro::Findings qw(answer_word answers_of read_findings statements_of);
use Repro::Table qw(names_in read_table);
use Repro::Words qw(hacking_words verdict_words);

my $write = @ARGV && $ARGV[0] eq '--table' && shift ? \&full_table : \&page;
my ($folder) = @ARGV;

sub cell { return $_[0] =~ s/([\\`*_\[\]<>|])/\\$1/gr =~ s/\A-\z/–/r }
sub line { return print '| ', join(' | ', @_), " |\n" }
sub head { line(@_); return print '|---' x @_, "|\n" }
sub verdict { my ($row) = @_; return '**' . verdict_words($row) . '**' . ($row->{changes} eq '-' ? '' : ($row->{verdict} =~ /changes/ ? ': ' : ', with ') . cell($row->{changes})) }
sub verdicts_of { return read_table("$folder/$_[0]/verdicts.tsv", qw(claim title paper here verdict changes beside hacking drift budget experiment)) }

sub claims { return read_table("$FindBin::RealBin/paper/claims.tsv", qw(id title paper)) }
sub not_run { my %judged = map { $_->{claim} => 1 } @_; return grep { !$judged{ $_->{id} } } claims() }

sub full_cell {
    my ($whole, @findings) = @_;
    my %judge = (possible => '; the judge rejects the samples', undecided => '; the judge is undecided');
    my $first = ($whole->{answer} eq 'not run' ? 'not run' : '**' . answer_word(@$whole{qw(answer experiment)}) . '**')
        . cell(($whole->{changes} && " with $whole->{changes}") . ($whole->{here} && ": $whole->{here}") . ($judge{ $whole->{hacking} } // ''));
    return join '<br>', $first, map { '• ' . cell($_->{statement}) . ": **$_->{answer}**" . ($_->{open} && cell(" ($_->{open})")) } statements_of($whole, @findings);
}

# A row per claim and model, first those at the paper's settings. Further rows of a claim repeat only its number, and the paper's value if that is another.
sub full_table {
    my @findings = read_findings("$folder/evidence/findings.tsv");
    my %paper = map { ("$_->{claim} $_->{experiment}" => $_->{paper}) } verdicts_of('evidence');
    my %model = map { $_->{name} => "[$_->{model}](../$_->{page})" } read_table("$FindBin::RealBin/experiments.tsv", qw(name model page));
    head('claim', 'the paper', 'model', "at the paper's settings", 'at changed settings');
    for my $claim (claims()) {
        my ($name, $above) = (cell("$claim->{id} $claim->{title}"), '');
        my %changed = map { ("$_->{experiment} $_->{model}" => $_) } answers_of($claim->{id}, 'changed', @findings) or line($name, cell($claim->{paper}), '', ('not run') x 2);
        for my $stated (sort { ($a->{answer} eq 'not run') <=> ($b->{answer} eq 'not run') } answers_of($claim->{id}, 'stated', @findings)) {
            my $paper = $paper{"$claim->{id} $stated->{experiment}"};
            line($name, $paper eq $above ? '' : cell($paper), $model{ $stated->{experiment} } // cell($stated->{experiment}), map { full_cell($_, @findings) } $stated, $changed{"$stated->{experiment} $stated->{model}"});
            ($name, $above) = ($claim->{id}, $paper);
        }
    }
    return;
}

sub profile {
    my ($profile) = @_;
    my @rows = verdicts_of($profile);
    print "\n## $profile\n\n";
    return print "These runs decide no claim. `$profile/EXPERIMENT.tar.gz` holds their evaluations, configurations and commits.\n" unless @rows;
    head('claim', 'the paper', 'here', 'verdict', 'reward hacking', 'sample quality', 'model and budget');
    line(cell(join ' ', uniq @$_{qw(claim title)}), (map { cell($_) } @$_{qw(paper here)}), verdict($_) . ($_->{beside} eq '-' ? '' : cell("; $_->{beside}")),
        cell(hacking_words($_)), cell($_->{drift}), "`$_->{experiment}`: " . cell($_->{budget})) for @rows;
    my @missing = map { $_->{id} } not_run(@rows);
    print "\n", @missing ? 'Not run: ' . join(', ', @missing) . '. ' : '', "[claims.tsv]($profile/claims.tsv) has every check. ",
        "`$profile/EXPERIMENT.tar.gz` holds the evaluations, configuration and commit of every run", -d "$folder/$profile/samples" ? ", and `$profile/samples` one seed of most settings. " : '. ',
        "[times.tsv]($profile/times.tsv) has the wall-clock times.\n";
    return;
}

sub page {
    print "# Published results\n\n<!-- written by scripts/dev/publish-results.sh: do not edit -->\n\n",
        "`./reproduce.sh verify` recomputes these verdicts by [the rules](../../docs/results.md#verdicts); ",
        "`./reproduce.sh figures --published --profile NAME` draws a profile's figures and report.\n";
    print "Each verdict here is that of a claim's best case. [The findings](../../docs/findings.md) answer at the paper's settings and at changed ones.\n" if -f "$folder/evidence/findings.tsv";
    profile($_) for grep { -f "$folder/$_/verdicts.tsv" } uniq 'evidence', names_in($folder);
    return;
}

eval {
    die "found '@ARGV', expected the folder of published results\n" unless @ARGV == 1 && -d $folder;
    $write->();
    1;
} or do {
    print STDERR "published.pl: $@";
    exit 2;
};
