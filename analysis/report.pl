#!/usr/bin/env perl
# report.pl [--exported] --out OUT --profile NAME [--published DIR|none] [--rules VERSION] - OUT/claims.tsv and OUT/report.html, with the figures
# that figures.sh has drawn; by version 5 of the rules also OUT/verdicts.tsv.
# VERSION (or ORW_RULES): by default the one that steps.pl finds for the folder.
# Versions 1 to 4, and the published evidence in DIR that their report shows, are the affair of legacy/report.pl.
# --exported: figures.sh has just exported the tables of all runs, so that is not repeated.
use strict;
use warnings;
use Cwd qw(abs_path);
my $home;
BEGIN { $home = abs_path(__FILE__) =~ s{/[^/]*\z}{}r; unshift @INC, "$home/lib" }
use Repro::Export qw(experiments_in);
use Repro::Tool qw(tool_path);
use Repro::Version qw(is_current names_current);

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
if ($well_formed && ($rules eq '' ? eval { is_current($home, tool_path($home) // 'orw', $out, $profile) } : $rules == 5)) {
    exec { "$home/steps.pl" } "$home/steps.pl", ($exported ? () : 'export'), 'report', @folder;
}
# The older rules need tables of their own.
if ($well_formed && grep { names_current("$out/figures/data/$_") } experiments_in($out)) {
    system({ "$home/legacy/figures.sh" } 'figures.sh', $out, $profile) == 0 or exit 2;
}
unlink "$out/verdicts.tsv", "$out/figures/findings.tsv" if $well_formed;
exec { "$home/legacy/report.pl" } "$home/legacy/report.pl", @ARGV;
