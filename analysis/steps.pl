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
my $home;
BEGIN { $home = abs_path(__FILE__) =~ s{/[^/]*\z}{}r; unshift @INC, "$home/lib" }
use Repro::Table qw(names_in);
use Repro::Tool qw(tool_path);

binmode $_, ':raw' for \*STDOUT, \*STDERR;
my ($out, $profile, $only, $results, %checks) = ('', 'own', '');
my $orw = tool_path($home);

sub is_wanted { return $only eq '' || $only =~ m{\A\Q$_[0]\E(?:/|\z)} }
sub tool { return $orw // die(($ENV{ORW} || 'build/bin/orw') . ": missing, expected it built (make build)\n") }

# A step loads only its own modules, since compiling them all takes longer than most steps.
sub export {
    require Repro::Export;
    my @experiments = Repro::Export::experiments_in($out) or return;
    my %has = map { $_ => 1 } @experiments;
    Repro::Export::remove_folder("$out/figures/data/$_", "$out/figures/$_")
        for grep { is_wanted($_) && !$has{$_} && -f "$out/figures/data/$_/rules.txt" } names_in("$out/figures/data");
    Repro::Export::export_experiment(tool(), $out, $_) for grep { is_wanted($_) } @experiments;
    undef $results;
    return;
}

sub results { require Repro::Judge; return $results //= Repro::Judge::read_results($home, $out, $profile) }

sub draw {
    require Repro::Figures;
    for my $experiment (grep { is_wanted($_->{name}) } @{ results()->{experiments} }) {
        print "figures: $experiment->{name}: skipped $_\n" for @{ $experiment->{left_out} };
        Repro::Figures::draw_experiment($results, $experiment, $orw, $only =~ s{\A[^/]*/?}{}r);
    }
    return;
}

sub judged {
    Repro::Judge::judge($results, %checks) unless results()->{verdicts};
    return $results;
}

sub judge {
    require Repro::Findings;
    judged();
    Repro::Judge::write_verdicts($results);
    Repro::Findings::write_findings($results);
    for my $experiment (@{ $results->{experiments} }) {
        print STDERR "warning: $experiment->{name}: " . tr/\x00-\x1f\x7f/?/r . "\n" for @{ $experiment->{warnings} };
    }
    return $results;
}

sub report { require Repro::Report; return Repro::Report::write_report(judge()) }

sub summary {
    require Repro::Summary;
    print tr/\x00-\x1f\x7f/?/r, "\n" for Repro::Summary::summary_lines(judged());
    return;
}

sub current { require Repro::Version; return print Repro::Version::is_current($home, $orw // 'orw', $out, $profile) ? "yes\n" : "no\n" }

my %STEPS = (export => \&export, draw => \&draw, judge => \&judge, report => \&report, summary => \&summary, current => \&current);

# Takes the options out of @ARGV.
sub read_options {
    my %into = (out => \$out, profile => \$profile, only => \$only);
    my @steps;
    while (defined(my $word = shift @ARGV)) {
        my ($name, $value) = $word =~ /\A--?([^=]*)(?:=(.*))?\z/s or push @steps, $word and next;
        die "found $word, expected --out, --profile, --only or --checks\n" unless $into{$name} || $name eq 'checks';
        $value //= shift @ARGV // die "--$name: found no value, expected one\n";
        if ($into{$name}) { ${ $into{$name} } = $value }
        elsif ($value =~ /\A([^=]+)=(.*)\z/s) { $checks{$1} = $2 }
        else { die "--checks: found '$value', expected EXPERIMENT=FILE\n" }
    }
    return @ARGV = @steps;
}

eval {
    local $SIG{__WARN__} = sub { die @_ };
    for (@ARGV) { utf8::encode($_) if utf8::is_utf8($_) } # under PERL_UNICODE
    read_options();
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
