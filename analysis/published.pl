#!/usr/bin/env perl
# published.pl DIR - the README.md of the published results in DIR, from their verdicts.tsv.
# published.pl --table DIR - the findings of the profile `evidence`, for docs/findings.md.
# published.pl --summary DIR - a short row for each claim, for the project's README.
use strict;
use warnings;
use FindBin;
use lib "$FindBin::RealBin/lib";
use List::Util qw(any first uniq);
use Repro::Findings qw(answers_of read_findings statements_of summary_of);
use Repro::Table qw(names_in number read_table refuse);
use Repro::Words qw(hacking_words percent verdict_words with_interval);

my %TABLES = ('--table' => \&full_table, '--summary' => \&summary_table);
my @SETTINGS = ("at the paper's settings", 'at changed settings');
my $write = @ARGV && $TABLES{ $ARGV[0] } ? $TABLES{ +shift } : \&page;
my ($folder) = @ARGV;

sub cell { return $_[0] =~ s/([\\`*_\[\]<>|])/\\$1/gr =~ s/\A-\z/–/r }
sub line { return print '| ', join(' | ', @_), " |\n" }
sub head { line(@_); return print '|---' x @_, "|\n" }
sub verdict { my ($row) = @_; return '**' . verdict_words($row) . '**' . ($row->{changes} eq '-' ? '' : ($row->{verdict} =~ /changes/ ? ': ' : ', with ') . cell($row->{changes})) }
sub verdicts_of { return read_table("$folder/$_[0]/verdicts.tsv", qw(claim title paper here verdict changes beside hacking drift budget experiment)) }

sub not_run {
    my %judged = map { $_->{claim} => 1 } @_;
    return grep { !$judged{ $_->{id} } } read_table("$FindBin::RealBin/paper/claims.tsv", qw(id title paper));
}

sub claims_by_number {
    my @claims = sort { substr($a->{id}, 1) <=> substr($b->{id}, 1) } read_table("$FindBin::RealBin/paper/claims.tsv", qw(id title paper));
    return @claims;
}

# Measurements can agree with a theorem, but do not reproduce its proof.
sub answer {
    my ($answer, $experiment) = @_;
    return $answer eq 'not run' ? $answer : $answer eq 'yes' && $experiment eq 'theory' ? '**consistent with closed forms**' : "**$answer**";
}

sub full_cell {
    my ($whole, @findings) = @_;
    my %judge = (possible => '; the judge rejects the samples', undecided => '; the judge is undecided');
    my $first = answer(@$whole{qw(answer experiment)}) . cell(($whole->{changes} && " with $whole->{changes}") . ($whole->{here} && ": $whole->{here}") . ($judge{ $whole->{hacking} } // ''));
    return join '<br>', $first, map { '• ' . cell($_->{statement}) . ": **$_->{answer}**" . ($_->{open} && cell(" ($_->{open})")) } statements_of($whole, @findings);
}

# A row per claim and model. Further rows of a claim repeat only its number, and the paper's value if that is another.
sub full_table {
    my @findings = read_findings("$folder/evidence/findings.tsv");
    my %paper = map { ("$_->{claim} $_->{experiment}" => $_->{paper}) } verdicts_of('evidence');
    my %model = map { $_->{name} => "[$_->{model}](../$_->{page})" } read_table("$FindBin::RealBin/experiments.tsv", qw(name model page));
    head('claim', 'the paper', 'model', @SETTINGS);
    for my $claim (claims_by_number()) {
        my ($name, $above) = (cell("$claim->{id} $claim->{title}"), '');
        my @changed = answers_of($claim->{id}, 'changed', @findings) or line($name, cell($claim->{paper}), '', ('not run') x 2);
        for my $stated (answers_of($claim->{id}, 'stated', @findings)) {
            my $paper = $paper{"$claim->{id} $stated->{experiment}"};
            line($name, $paper eq $above ? '' : cell($paper), $model{ $stated->{experiment} } // cell($stated->{experiment}), map { full_cell($_, @findings) } $stated, shift @changed);
            ($name, $above) = ($claim->{id}, $paper);
        }
    }
    return;
}

# The text of a row of summary.tsv with its numbers, and the line of claims.tsv that gave the last of them.
sub with_numbers {
    my ($row, @checks) = @_;
    my $check;
    my $number = sub {
        my ($quantity, $value, $runs, $format) = @_;
        $check = first { "@$_{qw(claim experiment quantity value setting)}" eq "@$row{qw(claim experiment)} $quantity $value $runs" } @checks;
        refuse($row, "found no $value of $quantity for $runs, expected it in $folder/evidence/claims.tsv") unless $check && defined number($check->{ours});
        my $half = $format =~ /±/ && defined number($check->{low}) ? ($check->{high} - $check->{low}) / 2 : 0;
        return $format =~ /%/ ? percent($check->{ours}, $half) : $half ? with_interval({ mean => $check->{ours}, half => $half }) : sprintf '%.*f', $format, $check->{ours};
    };
    my $text = $row->{here} =~ s/\{(\S+) (\S+) ([^{}]+) ([^\s{}]+)\}/$number->($1, $2, $3, $4)/ger;
    return ($text, $check);
}

sub short_answer {
    my ($group, $caveat) = @_;
    my $on = @{ $group->{models} } ? 'on ' . cell(join ' and ', @{ $group->{models} }) : '';
    my $parts = join '; ', map { cell($_->[0]) . ": **$_->[1]**" } @{ $group->{parts} };
    return join ', ', $parts ? ($on || (), $parts) : join(' ', answer($group->{answer}, $group->{experiments}[0]), $on || ()), $caveat || ();
}

# A row of summary.tsv with its text, and with the case whose answer gets its caveat, if any.
sub summary_row {
    my ($row, @checks) = @_;
    my ($text, $last) = with_numbers($row, @checks);
    my $falls_short = $row->{caveat} && $last && (number($last->{high}) // 9**9**9) < $last->{paper};
    return { %$row, text => $text, caveat_case => $falls_short ? $last->{case} : undef };
}

sub answers_cell {
    my ($claim, $settings, $rows, @findings) = @_;
    my %case = map { $_->{experiment} => $_->{case} } answers_of($claim, $settings, @findings);
    my %caveat = map { $_->{experiment} => cell($_->{caveat}) } grep { defined $_->{caveat_case} && $_->{caveat_case} eq ($case{ $_->{experiment} } // '') } @$rows;
    my @groups = summary_of($claim, $settings, @findings);
    return join +(any { @{ $_->{parts} } } @groups) ? '<br>' : '; ', map { short_answer($_, first { defined } @caveat{ @{ $_->{experiments} } }) } @groups;
}

sub summary_table {
    my @findings = read_findings("$folder/evidence/findings.tsv");
    my @checks = read_table("$folder/evidence/claims.tsv", qw(claim experiment quantity value setting paper ours low high case));
    my @all = read_table("$FindBin::RealBin/summary.tsv", qw(claim experiment paper here caveat));
    my %found = map { ("$_->{claim} $_->{experiment}" => 1) } @findings;
    head('claim', 'the paper', 'here', @SETTINGS);
    for my $claim (claims_by_number()) {
        my @declared = grep { $_->{claim} eq $claim->{id} } @all;
        my @rows = map { summary_row($_, @checks) } grep { $found{"$_->{claim} $_->{experiment}"} } @declared;
        line(cell("$claim->{id} $claim->{title}"), cell($declared[0]{paper}), join('<br>', map { cell($_->{text}) } @rows) || '-',
            map { answers_cell($claim->{id}, $_, \@rows, @findings) } qw(stated changed));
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
