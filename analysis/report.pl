#!/usr/bin/env perl
# report.pl [--exported] --out OUT --profile NAME [--published DIR|none] [--rules VERSION] - OUT/claims.tsv and OUT/report.html, with the figures
# that figures.sh has drawn; by version 5 of the rules also OUT/verdicts.tsv.
# VERSION (or ORW_RULES): by default the one that steps.pl finds for the folder.
# Versions 1 to 4, and the published evidence in DIR that their report shows, are the affair of legacy/report.pl.
# --exported: figures.sh has just exported the tables of all runs, so that is not repeated.
use strict;
use warnings;
use FindBin;
use lib "$FindBin::RealBin/lib";
use Repro::Export qw(call experiments_in);
use Repro::Version qw(names_current);

my $here = $FindBin::RealBin;
my $exported = ($ARGV[0] // '') eq '--exported' && shift;
unshift @ARGV, '--rules', $ENV{ORW_RULES} if $ENV{ORW_RULES};
my %asked = @ARGV % 2 ? () : @ARGV;
my ($out, $profile, $rules) = map { $asked{"--$_"} // '' } qw(out profile rules);
my @folder = ('--out', $out, '--profile', $profile);
my $well_formed = -d $out && $profile ne '' && !grep { !/\A--(?:out|profile|published|rules)\z/ } keys %asked;
if ($rules ne '' && $rules !~ /\A[1-5]\z/) {
    print STDERR "report.pl: --rules: found version '" . ($rules =~ s/[^\x20-\x7e]/?/gr) . "' of the rules, expected 1 to 5\n";
    exit 2;
}
if ($well_formed && ($rules eq '' ? (call("$here/steps.pl", 'current', @folder))[1] eq "yes\n" : $rules == 5)) {
    exec { "$here/steps.pl" } "$here/steps.pl", ($exported ? () : 'export'), 'report', @folder;
}
# The older rules need tables of their own.
if ($well_formed && grep { names_current("$out/figures/data/$_") } experiments_in($out)) {
    system({ "$here/legacy/figures.sh" } 'figures.sh', $out, $profile) == 0 or exit 2;
}
unlink "$out/verdicts.tsv", "$out/figures/findings.tsv" if $well_formed;
exec { "$here/legacy/report.pl" } "$here/legacy/report.pl", @ARGV;
