package Repro::Measure;

# Step 2: numbers of runs. A quantity is a column of the table `evaluation`, or one of the named functions of a row here. A value function
# makes one number per seed of it; where it takes two settings, their runs are paired by seed.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first max min sum uniq);
use Repro::Table qw(names_in number read_table);
our @EXPORT_OK = qw(series training_rewards from_median shown_run missing_column is_named is_value takes_two values_of);

sub all_of { my ($row, @columns) = @_; my @found = map { number($row->{$_}) } @columns; return (grep { !defined } @found) ? () : @found }

# The exponential of the entropy of these shares, once they add up to 1.
sub effective_number {
    my @shares = grep { $_ > 0 } @_ or return;
    my $total = sum(@shares);
    return exp(-sum(map { $_ / $total * log($_ / $total) } @shares));
}

my %NAMED = (
    # Whatever score of even_digit a run was trained on.
    p_even => sub {
        my ($row, $run) = @_;
        return number($row->{watched_p_even}) if exists $row->{watched_p_even};
        return ($run->{config}{reward} // '') eq 'even_digit' ? number($row->{reward_mean}) : undef;
    },
    top_digit => sub { max(all_of($_[0], map { "digit$_" } 0 .. 9)) },
    rarest_even_digit => sub { min(all_of($_[0], map { "digit$_" } 0, 2, 4, 6, 8)) },
    effective_even_digits => sub { effective_number(all_of($_[0], map { "digit$_" } 0, 2, 4, 6, 8)) },
    kilobytes => sub { map { $_ / 1000 } all_of($_[0], 'bytes_mean') });

sub is_named { return exists $NAMED{ $_[0] } }

# The quantity at each of the run's evaluations; undef where it has no number.
sub series {
    my ($run, $quantity) = @_;
    return map { ($NAMED{$quantity} ? $NAMED{$quantity}->($_, $run) : number($_->{$quantity}))[0] // undef } @{ $run->{rows} };
}

# [[round, value]...] of the samples that a run was trained on, in the folder of its experiment's tables. Undef if their mean reward does
# not give the quantity, or if they are not the policy's own, as in offline training.
sub training_rewards {
    my ($data, $run, $quantity) = @_;
    my $score = $quantity eq 'p_even' && ($run->{config}{reward} // '') eq 'even_digit' ? $run->{config}{'even_digit.score'} // 'probability' : '';
    my ($offset, $scale) = $quantity eq 'reward_mean' || $score eq 'probability' ? (0, 1) : $score eq 'difference' ? (0.5, 0.5) : return;
    my $path = "$data/runs/" . ($run->{name} // '') . '/rewards.tsv';
    return if $run->{method} eq 'offline' || !number($run->{rows}[-1]{round}) || !-f $path;
    my @rows = grep { defined number($_->{first_round}) } eval { read_table($path, qw(first_round reward_mean)) } or return;
    return [ map { my $reward = number($_->{reward_mean}); [ $_->{first_round}, defined $reward ? $offset + $scale * $reward : undef ] } @rows ];
}

# A setting's runs, beginning with the one of the median final reward: the lower of two, and a run without a reward counts as the lowest.
sub from_median {
    my ($setting) = @_;
    my %end = map { $_->{seed} => (series($_, 'reward_mean'))[-1] // -9**9**9 } values %{ $setting->{by_seed} };
    my @seeds = sort { $end{$a} <=> $end{$b} || $a <=> $b } keys %end;
    return @{ $setting->{by_seed} }{ uniq $seeds[ $#seeds / 2 ], sort { $a <=> $b } @seeds };
}

# The run whose samples stand for a setting: the median one, or else the first that has samples in this folder of runs.
# Published results have the samples of one seed only.
sub shown_run {
    my ($setting, $folder) = @_;
    my @runs = from_median($setting);
    return (first { names_in("$folder/$_->{name}/samples") } @runs) // $runs[0];
}

# Where no run of these settings has the quantity, a sentence that says so and lists the columns; else nothing.
sub missing_column {
    my ($quantity, @settings) = @_;
    my @columns = uniq sort grep { !/\A_/ } map { keys %{ $_->{first}{rows}[0] } } @settings;
    return if !@settings || is_named($quantity) || grep { $_ eq $quantity } @columns;
    return "found no column '$quantity' in the evaluations, expected one of " . join ', ', @columns;
}

sub minus { my ($x, $y) = @_; return defined $x && defined $y ? $x - $y : undef }
sub over { my ($x, $y) = @_; return defined $x && $y ? $x / $y : undef }
sub mean { my @values = @_; return (grep { !defined } @values) ? undef : sum(@values) / @values }
sub gain { my ($x) = @_; return minus($x->[-1], $x->[0]) }

# Of the series x of a run; the first evaluation is the base model's.
my %OF_ONE = (
    base => sub { $_[0][0] },
    end => sub { $_[0][-1] },
    gain => \&gain,
    relative => sub { over($_[0][-1], $_[0][0]) });

# Where the rewards first reach this level, the series y, interpolated between two evaluations; undef if they never do.
sub at_reward {
    my ($level, $y, $rewards) = @_;
    return if grep { !defined } $level, @$rewards;
    my $i = first { $rewards->[$_] >= $level } 0 .. $#$rewards;
    return defined $i ? $y->[0] : undef if !$i;
    my $step = minus($y->[$i], $y->[ $i - 1 ]) // return;
    return $y->[ $i - 1 ] + $step * ($level - $rewards->[ $i - 1 ]) / ($rewards->[$i] - $rewards->[ $i - 1 ]);
}

# Of x and the series y of the run that it is held against. The mean rewards of the two runs follow.
my %OF_TWO = (
    difference => sub { minus($_[0][-1], $_[1][-1]) },
    ratio => sub { over($_[0][-1], $_[1][-1]) },
    kept => sub { over(gain($_[0]), gain($_[1])) },
    at_equal_reward => sub { minus($_[0][-1], scalar at_reward($_[2][-1], $_[1], $_[3])) },
    lead => sub { minus(mean(@{ $_[0] }), mean(@{ $_[1] })) });

sub is_value { return exists $OF_ONE{ $_[0] } || exists $OF_TWO{ $_[0] } }
sub takes_two { return exists $OF_TWO{ $_[0] } }

# values_of(VALUE, QUANTITY, SETTING, [AGAINST]): one per seed that all have; undef where a run has no number, as after diverging.
sub values_of {
    my ($value, $quantity, @settings) = @_;
    my @seeds = grep { my $seed = $_; !grep { !$_->{by_seed}{$seed} } @settings } sort keys %{ $settings[0]{by_seed} };
    my $function = $OF_ONE{$value} // $OF_TWO{$value};
    my $series = sub { my ($seed, $of) = @_; map { [ series($_->{by_seed}{$seed}, $of) ] } @settings };
    return map { scalar $function->($series->($_, $quantity), $value eq 'at_equal_reward' ? $series->($_, 'reward_mean') : ()) } @seeds;
}

1;
