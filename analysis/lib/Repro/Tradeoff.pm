package Repro::Tradeoff;

# One α does not cost every method the same diversity, so methods are compared where they keep the same share of it. A selector asks for
# that with a constraint in place of its α, as in orw:dino_variety=80%.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(all reduce uniq);
use Repro::Measure qw(series);
use Repro::Table qw(number);
our @EXPORT_OK = qw(parse_constraint constrained sweeps_of);

# The quantity and the share of its base value to keep; nothing for any other text.
sub parse_constraint {
    my ($text) = @_;
    my ($quantity, $percent) = ($text // '') =~ /\A(\w+)=([0-9]+(?:\.[0-9]+)?)%\z/ or return;
    return $percent > 0 && $percent <= 100 ? ($quantity, $percent / 100) : ();
}

# Lists of the settings that differ in α alone, each from the largest α down.
sub sweeps_of {
    my @settings = @_;
    return map { my $name = $_; [ sort { $b->{alpha} <=> $a->{alpha} } grep { $_->{name} eq $name } @settings ] } uniq map { $_->{name} } @settings;
}

sub between {
    my ($from, $to, $share) = @_;
    my %row;
    for my $column (grep { !/\A_/ } keys %$to) {
        my ($x, $y) = map { scalar number($_->{$column}) } $from, $to;
        $row{$column} = defined $x && defined $y ? $x + $share * ($y - $x) : 'nan';
    }
    return \%row;
}

# On the straight lines through a run's evaluations, the point of the highest mean reward that meets the constraint. It has no numbers
# if one of them has none, as after diverging.
sub best_point {
    my ($run, $quantity, $share) = @_;
    my @rows = @{ $run->{rows} };
    my @kept = series($run, $quantity);
    return {} unless all { defined } @kept, series($run, 'reward_mean');
    my @spare = map { $_ - $share * $kept[0] } @kept;
    my @crossings = map { between(@rows[ $_ - 1, $_ ], $spare[ $_ - 1 ] / ($spare[ $_ - 1 ] - $spare[$_])) } grep { $spare[ $_ - 1 ] * $spare[$_] < 0 } 1 .. $#rows;
    return (reduce { $b->{reward_mean} > $a->{reward_mean} ? $b : $a } @rows[ grep { $spare[$_] >= 0 } 0 .. $#rows ], @crossings) // {};
}

# A sweep as one setting, whose runs end at their best point. The base model stands for an infinite α. Only seeds with all runs count.
sub constrained {
    my ($sweep, $constraint) = @_;
    my %by_seed;
    for my $seed (keys %{ $sweep->[0]{by_seed} }) {
        my @runs = map { $_->{by_seed}{$seed} // () } @$sweep;
        next if @runs < @$sweep;
        my $base = $runs[0]{rows}[0];
        my $ends = { %{ $runs[0] }, rows => [ $base, map { $_->{rows}[-1] } @runs ] };
        $by_seed{$seed} = { %$ends, rows => [ $base, best_point($ends, parse_constraint($constraint)) ] };
    }
    return { %{ $sweep->[0] }, first => { %{ $sweep->[0]{first} }, constraint => $constraint }, by_seed => \%by_seed, sweep => $sweep };
}

1;
