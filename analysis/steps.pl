#!/usr/bin/env perl
# steps.pl STEP... --out OUT [--profile NAME] [--only EXPERIMENT[/FIGURE]] [--checks EXPERIMENT=FILE]... - the analysis of a folder of results, by
# the current rules. Steps, in the order given:
#   export   run files to tables, in OUT/figures/data
#   judge    tables to OUT/claims.tsv, OUT/verdicts.tsv and OUT/figures/findings.tsv; needs no gnuplot
#   draw     tables to figures, in OUT/figures
#   report   judge, and OUT/report.html with the figures that are there
#   summary  prints the verdicts with their numbers and controls
#   current  prints yes where the folder is one for the current rules, no where it is one for analysis/legacy
# --only restricts export and draw. --checks replaces an experiment's table of checks. ORW names the tool.
use strict;
use warnings;
use Cwd qw(abs_path);
use FindBin;
use lib "$FindBin::RealBin/lib";
use Getopt::Long qw(GetOptions);
use Repro::Export qw(experiments_in export_experiment);
use Repro::Figures qw(draw_experiment);
use Repro::Findings qw(write_findings);
use Repro::Judge qw(judge read_results write_verdicts);
use Repro::Report qw(write_report);
use Repro::Summary qw(summary_lines);
use Repro::Table qw(names_in);
use Repro::Version qw(is_current);
use File::Path qw(remove_tree);

binmode $_, ':raw' for \*STDOUT, \*STDERR;
my $home = $FindBin::RealBin;
my ($out, $profile, $only, %checks) = ('', 'own', '');
my ($orw) = grep { -x } map { m{\A/} ? $_ : "$home/../$_" } $ENV{ORW} || ('build/bin/orw', '../../bin/orw');

sub is_wanted { return $only eq '' || $only =~ m{\A\Q$_[0]\E(?:/|\z)} }
sub tool { return $orw // die(($ENV{ORW} || 'build/bin/orw') . ": missing, expected it built (make build)\n") }

sub export {
    my @experiments = experiments_in($out) or return;
    my %has = map { $_ => 1 } @experiments;
    remove_tree("$out/figures/data/$_", "$out/figures/$_") for grep { is_wanted($_) && !$has{$_} && -f "$out/figures/data/$_/rules.txt" } names_in("$out/figures/data");
    export_experiment(tool(), $out, $_) for grep { is_wanted($_) } @experiments;
    return;
}

sub draw {
    my $results = read_results($home, $out, $profile);
    for my $experiment (grep { is_wanted($_->{name}) } @{ $results->{experiments} }) {
        print "figures: $experiment->{name}: skipped $_\n" for @{ $experiment->{left_out} };
        draw_experiment($results, $experiment, $orw, $only =~ s{\A[^/]*/?}{}r);
    }
    return;
}

sub judged {
    my $results = read_results($home, $out, $profile);
    judge($results, %checks);
    write_verdicts($results);
    write_findings($results);
    for my $experiment (@{ $results->{experiments} }) {
        print STDERR "warning: $experiment->{name}: " . tr/\x00-\x1f\x7f/?/r . "\n" for @{ $experiment->{warnings} };
    }
    return $results;
}

sub summary {
    my $results = read_results($home, $out, $profile);
    judge($results, %checks);
    print tr/\x00-\x1f\x7f/?/r, "\n" for summary_lines($results);
    return;
}

my %STEPS = (export => \&export, draw => \&draw, judge => \&judged, report => sub { write_report(judged()) }, summary => \&summary,
    current => sub { print is_current($home, $orw // 'orw', $out, $profile) ? "yes\n" : "no\n" });

eval {
    local $SIG{__WARN__} = sub { die @_ };
    for (@ARGV) { utf8::encode($_) if utf8::is_utf8($_) } # under PERL_UNICODE
    GetOptions('out=s' => \$out, 'profile=s' => \$profile, 'only=s' => \$only, 'checks=s' => \%checks);
    die "found '@ARGV', expected steps: export, judge, draw, report, summary or current\n" if !@ARGV || grep { !$STEPS{$_} } @ARGV;
    die "--out: found '$out', expected the folder of a run's results\n" unless -d $out;
    $out = abs_path($out);
    die "--only: found '$only', expected an experiment of these results\n" if $only ne '' && !grep { is_wanted($_) } names_in($out), names_in("$out/figures/data");
    local $SIG{__WARN__} = 'DEFAULT';
    $STEPS{$_}->() for @ARGV;
    1;
} or do {
    print STDERR 'analysis: ' . ($@ =~ s/\Q$home\E/analysis/gr =~ s/\n+\z//r =~ s/[\x00-\x1f\x7f]/?/gr) . "\n";
    exit 2;
};
