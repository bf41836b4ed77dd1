#!/usr/bin/env perl
# tables.pl ORW RUNS TO NAME... - the tables of these runs in the folder RUNS, into TO/NAME, from one process of ORW.
# Prints the run, the table and the reason for each one that could not be exported.
use strict;
use warnings;
use Cwd qw(abs_path);
BEGIN { unshift @INC, abs_path(__FILE__) =~ s{[^/]*/[^/]*\z}{lib}r }
use Repro::Table qw(make_folder write_file);
use Repro::Tool qw(exported);

my ($orw, $runs, $to, @names) = @ARGV;
for my $name (@names) {
    my $from = -f "$runs/$name/run.h5" ? "$runs/$name/run.h5" : "$runs/$name";
    make_folder("$to/$name");
    for my $table (qw(evaluation metrics timing provenance)) {
        my ($done, $text) = exported($orw, $table eq 'provenance' ? ('--provenance', $from) : ($from, $table));
        $done ? write_file("$to/$name/$table.tsv", $text =~ s/\A(?:warning: .*\n)+//r) : print "$name\t$table\t", $text =~ s/\n+\z//r =~ s/.*\n//sr, "\n";
    }
}
