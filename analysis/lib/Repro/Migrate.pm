package Repro::Migrate;

# Releases up to 0.5.0 could judge a folder by the rules 1 to 4, and let a user's figures.sh draw into it. Neither can be made again,
# so such a report is moved aside before today's is written.

use strict;
use warnings;
use List::Util qw(any first min);
use Repro::Export ();
use Repro::Table qw(content_of make_folder names_in refuse);

# Of an experiment's exported tables. Those of 0.1.0 name no version.
sub rules_of {
    my ($data) = @_;
    return content_of("$data/rules.txt") =~ /([0-9]+)/ if -f "$data/rules.txt";
    return -f "$data/runs.tsv" || -f "$data/verdicts.tsv" ? 1 : ();
}

# Of a report that was copied without its figures. The column `rules` is the 17th, and 0.1.0 has none.
sub rules_of_claims {
    my ($row) = -f $_[0] ? content_of($_[0]) =~ /^([^#].*)/m : ();
    return $row && (((split /\t/, $row)[16] // 1) =~ /([0-9]+)/)[0];
}

# Into OUT/report.rules-N. The figures go last, since they tell that something is left to move.
sub migrate_earlier_report {
    my ($out) = @_;
    my @data = map { "$out/figures/data/$_" } names_in("$out/figures/data");
    my $rules = min(map { rules_of($_) } @data) // rules_of_claims("$out/claims.tsv") // return;
    return if $rules >= Repro::Export::RULES && !any { -s "$_/own-files.txt" } @data;
    my $to = first { !-e "$_/figures" } map { "$out/report.rules-$rules$_" } '', map { "-$_" } 2 .. 1 + names_in($out);
    make_folder($to);
    for my $name (grep { -e "$out/$_" } qw(claims.tsv verdicts.tsv report.html figures)) {
        rename "$out/$name", "$to/$name" or refuse("$out/$name", "$!, expected to move it into $to");
    }
    print STDERR "warning: the report and the figures of an earlier release have moved to $to\n";
    return;
}

1;
