#!/usr/bin/env perl
# steps.pl STEP... --out OUT [--profile NAME] [--only EXPERIMENT[/FIGURE]] [--checks EXPERIMENT=FILE]... [--quiet] - single steps of the
# analysis of a folder of results, in the order given:
#   export   run files to tables, in OUT/figures/data
#   judge    tables to OUT/claims.tsv, OUT/verdicts.tsv and OUT/figures/findings.tsv; needs no gnuplot
#   draw     tables to figures, in OUT/figures
#   report   judge, and OUT/report.html with the figures that are there
#   summary  prints a line for each claim
#   profile  prints the profile that the results were made with
# --only restricts draw, and --quiet does not list its figures. --checks replaces an experiment's table of checks. ORW names the tool.
use strict;
use warnings;
use Cwd qw(abs_path);
BEGIN { unshift @INC, abs_path(__FILE__) =~ s{[^/]*\z}{lib}r }
use Repro::Steps qw(command read_options run_steps);

command(analysis => sub {
    my %asked = read_options(qw(out=s profile=s only=s checks=s% quiet));
    run_steps(\%asked, @ARGV);
});
