#!/usr/bin/env perl
# report.pl - `orw report`: all steps of the analysis. src/cli/scripts.c starts it.
use strict;
use warnings;
use Cwd qw(abs_path);
use POSIX ();
BEGIN { unshift @INC, abs_path(__FILE__) =~ s{[^/]*\z}{lib}r }
use Repro::Export qw(experiments_in);
use Repro::Steps qw(command read_options run_steps);
use Repro::Tool qw(is_on_path);

my $USAGE = <<'END';
usage: orw report [DIR] [OPTION...]

Writes DIR/report.html, DIR/figures, DIR/verdicts.tsv and DIR/claims.tsv from
the results in DIR (default results/PROFILE), and prints the verdicts.

  --profile NAME   default: the one that the results were made with, else quick
  --only NAME      draw the figures of one experiment alone
  --out DIR        the same as DIR
  --quiet          do not list the figures
END

# 75 is the status of all commands that were asked to stop. As a job of `orw tune` it leads a process group, which ends with it.
local @SIG{qw(TERM USR1)} = (sub {
    local $SIG{TERM} = 'IGNORE';
    kill TERM => -$$ if getpgrp == $$ && !-t STDIN;    ## no critic
    POSIX::_exit(75);
}) x 2;

command('orw report' => sub {
    my %asked = read_options(qw(profile=s only=s out=s quiet|q help|h));
    return print $USAGE if $asked{help};
    my @folders = (@ARGV, $asked{out} // ());
    die "two folders, $folders[0] and $folders[1]; expected one\n" if @folders > 1;
    my $out = $folders[0] // 'results/' . ($asked{profile} // 'quick');
    die "$out: no results there, expected those of a run\n" if $out eq '' || !experiments_in($out);
    run_steps({ %asked, out => $out }, qw(export draw report summary));
    print "gnuplot was not found, so the report has no curves; where it is installed, `orw report` adds them\n" unless is_on_path('gnuplot');
    print 'report: ', abs_path($out), "/report.html\n";
});
