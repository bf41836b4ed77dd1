#!/usr/bin/env perl
# world.pl OUT EXPERIMENT [SEEDS] - exported tables of runs, as lines of standard input describe them:
#   GROUP METHOD ALPHA KEY=VALUE... COLUMN:BASE:END[:STEP]...
# A line that begins with * holds for all below it. Seed s of three ends at END + (s - 2) STEP; STEP is 0.001 unless given.
use strict;
use warnings;
use File::Path qw(make_path);

my ($out, $experiment, $seeds) = @ARGV;
my $data = "$out/figures/data/$experiment";
my (@common, @listed);

sub put {
    my ($path, @lines) = @_;
    make_path($path =~ s{/[^/]*\z}{}r);
    open my $file, '>', $path or die "$path: $!\n";
    print {$file} map { join("\t", @$_) . "\n" } @lines;
    return close $file;
}

while (my $line = <STDIN>) {    ## no critic
    my ($group, @words) = split ' ', $line;
    push @common, @words and next if $group eq '*';
    my ($method, $alpha) = splice @words, 0, 2;
    my %keys = map { /\A([\w.]+)=(.*)/ } @common, @words;
    my %columns = map { /\A(\w+):(.*)/ ? ($1 => [ split /:/, $2 ]) : () } @common, @words;
    my $updates = (delete $columns{update} // [ 0, 100 ])->[1];
    my @names = sort keys %columns;
    for my $seed (1 .. $seeds // 3) {
        my $run = "$group-alpha$alpha-seed$seed";
        push @listed, [ $run, $group, $alpha, $seed, 'yes' ];
        put("$data/runs/$run/provenance.tsv", [ 'run.group', $group ], [ 'run.setting', $group ], [ 'run.method', $method ], [ 'run.alpha', $alpha ],
            [ 'run.seed', $seed ], (map { /\A(\w+\.\w+)=(.*)/ ? [ "run.$1", $2 ] : () } @words),
            [ configuration => join '\n', map { "$_ = $keys{$_}" } sort keys %keys ]);
        put("$data/runs/$run/evaluation.tsv", [ '# update', 'samples_scored', @names ], [ 0, 0, map { $columns{$_}[0] } @names ],
            [ $updates, 6400, map { $columns{$_}[1] + ($seed - 2) * ($columns{$_}[2] // 0.001) } @names ]);
    }
}
put("$data/runs.tsv", [ '# name', qw(method alpha seed complete) ], @listed);
put("$data/rules.txt", [5]);
