#!/usr/bin/env perl
# compare.pl DATA - an experiment's methods beside each other, from the tables of its runs in DATA (see ../runs.sh). Writes
#   DATA/methods.tsv              a row per setting and alpha: what it has at matched rewards and at its end, and what an update costs
#   DATA/methods/curves.tsv       a curve per setting: file, label, number of the method, seeds, name of the method
#   DATA/methods/NUMBER.tsv       one of them: a row per evaluation, means over seeds with their 95 % t intervals
#   DATA/methods/ends.tsv         a row per setting: its last evaluation and what it has cost, with intervals; nothing is interpolated
#   DATA/methods/fallen.txt       the settings that are left out of it
#   DATA/methods/limits.tsv       where a figure of the curves ends, by axis: LOW:HIGH
#   DATA/methods/frontiers.tsv    a curve per method: file, label, number of the method, seeds
#   DATA/methods/METHOD.tsv       one of them: at each reward what the method has there with the setting that gets there at the least
#                                 distance, and which that is
# and prints methods.tsv as a table for a README. Of runs of a single method, its settings stand in the methods' places (orw at each tau of a
# sweep). Exit status 1 where there are not two to compare.
#
# Matched: every run is followed from the base model to the first evaluation whose reward is the level or more, and its diversity, judge and
# updates are taken there on the straight line from the evaluation before; so is the root of its distance, which is a squared length and grows
# with the square of the way. Then the mean over seeds. A setting of which one seed does not get there has "-". Where a seed is beyond the level at
# its first evaluation after the base model's, nothing was measured on its way: "~" stands before what that straight line says. The levels are half and four
# fifths of the way from the base model's reward to the best end; a frontier has one at every twentieth of it, from the fourth on. Where groups have base
# models or rewards of their own, the way begins at the highest of their starts, so that no setting begins beyond a level.
use strict;
use warnings;
use FindBin;
use List::Util qw(max);
use lib "$FindBin::RealBin/../perl";
use Orw::Cost qw(scores_per_sample training_seconds);
use Orw::Runs qw(listed_runs provenance_of setting_of);
use Orw::Tables qw(read_table column interval last_of);

die "usage: compare.pl DATA\n" unless @ARGV == 1;
my ($data) = @ARGV;
my @SHARES = (0.5, 0.8);
my $STEPS = 20; # of a frontier, the first of them left out: there a straight line from the base model is all that there is
my $FIRST = 4;

# What stands for variety and for the judge: the first that the evaluations have.
my %CHOICES = (diversity => [qw(judge_entropy pairwise_distance variety pairwise_variance)], judge => [qw(judge_confidence judge_right frechet)]);
my @AXES = qw(reward distance diversity judge);

# ---------------------------------------------------------------- the runs

sub columns_of {
    my ($table) = @_;
    my %name = (reward => 'reward_mean', distance => 'distance');
    for my $axis (keys %CHOICES) {
        ($name{$axis}) = grep { defined last_of($table, $_) } @{ $CHOICES{$axis} };
    }
    return \%name;
}

# { update => [...], reward => [...], ... } of a run's evaluations; undef where it has none.
sub path_of {
    my ($run) = @_;
    my $table = read_table("$data/runs/$run->{name}/evaluation.tsv") or return undef;
    my $name = columns_of($table);
    my %path = (update => [ column($table, 'update') ], names => $name);
    for my $axis (@AXES) { $path{$axis} = $name->{$axis} ? [ column($table, $name->{$axis}) ] : [] }
    return @{ $path{update} } ? \%path : undef;
}

# Seconds of the middle one of its rounds by time: others may have shared the machine. The table has seconds since the process began, and maybe
# not all rounds.
sub usual_round {
    my ($table) = @_;
    my @round = column($table, 'round');
    my @spent = map { [ column($table, $_) ] } qw(sample score gradient reduce);
    my @took;
    for my $i (0 .. $#round) {
        my $seconds = 0;
        for my $spent (@spent) {
            my ($before, $now) = ($i ? $spent->[ $i - 1 ] : 0, $spent->[$i]);
            $seconds += $now >= $before ? $now - $before : $now if defined $now && defined $before;
        }
        my $rounds = $round[$i] - ($i ? $round[ $i - 1 ] : -1);
        $seconds /= $rounds if $rounds > 0;
        push @took, $seconds if $seconds > 0;
    }
    return @took ? (sort { $a <=> $b } @took)[ $#took / 2 ] : undef;
}

# Seconds per update in the usual round, and evaluations of v per sample and update: in the loss, and in all (to draw and to weigh, shared by
# the updates of a round). Of the whole run: images scored, and wall time.
sub cost_of {
    my ($run) = @_;
    my $timing = read_table("$data/runs/$run->{name}/timing.tsv");
    my $metrics = read_table("$data/runs/$run->{name}/metrics.tsv");
    return {} unless $timing && $metrics;
    my ($round, $update) = map { [ column($metrics, $_) ] } qw(round update); # maybe not all of them
    return {} unless @$round > 1 && $update->[-1] > $update->[0];
    my $each = ($update->[-1] - $update->[0]) / ($round->[-1] - $round->[0]);
    my $updates = $update->[-1] + $each;
    my $scored = last_of($metrics, 'samples_scored') / ($round->[-1] + 1);
    my $seconds = usual_round($timing);
    my $loss = interval(column($metrics, 'loss_evaluations'))->{mean};
    my $drawn = last_of($metrics, 'evaluations');
    my $images = last_of($metrics, 'samples_scored') * scores_per_sample({ map { @$_ } provenance_of($data, $run) });
    return { images => $images, wall => training_seconds($timing),
        seconds => defined $seconds ? $seconds / $each : undef, loss => $loss, all => defined $loss && defined $drawn ? $loss + $drawn / $scored / $updates : undef };
}

# ---------------------------------------------------------------- at a reward

# { update, distance, diversity, judge } where the path first has the reward; undef where it never does. early: nothing was measured on the way.
sub at_reward {
    my ($path, $level) = @_;
    my $reward = $path->{reward};
    for my $i (1 .. $#$reward) {
        next unless defined $reward->[$i] && defined $reward->[ $i - 1 ];
        next unless $reward->[$i] >= $level && $reward->[ $i - 1 ] < $level;
        my $share = ($level - $reward->[ $i - 1 ]) / ($reward->[$i] - $reward->[ $i - 1 ]);
        my %at = (early => $i == 1);
        for my $what ('update', @AXES) {
            my ($a, $b) = @{ $path->{$what} }[ $i - 1, $i ];
            my $line = sub { $_[0] + $share * ($_[1] - $_[0]) };
            $at{$what} = !defined $a || !defined $b ? undef : $what eq 'distance' ? $line->(sqrt $a, sqrt $b)**2 : $line->($a, $b);
        }
        return \%at;
    }
    return undef;
}

# { axis => [of each run] } where all runs of a setting first have the reward; undef where one never does.
sub matched {
    my ($of, $level) = @_;
    my @at = map { at_reward($_, $level) } @{ $of->{paths} };
    return undef if grep { !defined } @at;
    return { early => scalar(grep { $_->{early} } @at), map { my $axis = $_; $axis => [ map { $_->{$axis} } @at ] } 'update', @AXES };
}

sub shown {
    my ($format, @values) = @_;
    my $of = interval(@values);
    return '-' unless $of->{n};
    return sprintf($format, $of->{mean}) . (defined $of->{high} ? sprintf(" +- $format", $of->{high} - $of->{mean}) : '');
}

# ---------------------------------------------------------------- settings

# The keys that set a setting apart in its sweep, but for how often it was evaluated.
sub telling_keys { return grep { $_->{key} ne 'evaluate.every' } @{ $_[0]{keys} } }

# From a setting's mean reward at its start to that at its end; 0 where one is not known.
sub rise_of {
    my ($of) = @_;
    my ($start, $end) = map { my $i = $_; interval(map { $_->{reward}[$i] } @{ $of->{paths} })->{mean} } 0, -1;
    return defined $start && defined $end ? $end - $start : 0;
}

# Of one reward: that of most runs, the first of them by name where they are as many.
my (%setting, @order, %by_reward, %starts);
for my $run (grep { $_->{complete} } listed_runs($data)) {
    my ($reward) = map { $_->[1] } grep { $_->[0] eq 'run.reward' } provenance_of($data, $run);
    push @{ $by_reward{ $reward // '' } }, $run;
}
my ($main) = sort { @{ $by_reward{$b} } <=> @{ $by_reward{$a} } || $a cmp $b } keys %by_reward;
for my $run (defined $main ? @{ $by_reward{$main} } : ()) {
    my $path = path_of($run) or next;
    my $key = "$run->{method} $run->{alpha}";
    push @order, $key unless $setting{$key};
    push @{ $setting{$key}{paths} }, $path;
    my %about = map { @$_ } provenance_of($data, $run);
    push @{ $starts{ $about{'run.reference'} // 'base' } }, $path->{reward}[0];
    push @{ $setting{$key}{costs} }, cost_of($run);
    @{ $setting{$key} }{qw(family keys)} = @{ setting_of($run->{method}, provenance_of($data, $run)) }{qw(method keys)};
    @{ $setting{$key} }{qw(method alpha)} = @$run{qw(method alpha)};
}
@order = sort { $setting{$a}{method} cmp $setting{$b}{method} || $setting{$a}{alpha} <=> $setting{$b}{alpha} } @order;
my %families = map { $setting{$_}{family} => 1 } @order;

# What figures call a setting: without what all of the method's have in common, the group of dgpo and the sampler of flow_grpo.
for my $family (keys %families) {
    my @of = grep { $_->{family} eq $family } values %setting;
    my %common;
    $common{ $_->{label} }++ for map { telling_keys($_) } @of;
    for my $of (@of) { $of->{title} = join '-', $family, grep { $common{$_} < @of } map { $_->{label} } telling_keys($of) }
}

# One method: what is compared is its settings but for alpha, "tau=10/refresh=2".
if (keys %families == 1) {
    for my $of (values %setting) {
        $of->{family} = $of->{title} = join('/', map { "$_->{name}=$_->{value}" } telling_keys($of)) || $of->{title};
    }
    %families = map { $_->{family} => 1 } values %setting;
}
exit 1 if keys %families < 2;
my @families = sort keys %families;
my %number = map { $families[$_] => $_ + 1 } 0 .. $#families;

my $base = max(grep { defined } map { interval(@$_)->{mean} } values %starts);
my ($best) = sort { $b <=> $a } map { interval(map { $_->{reward}[-1] } @{ $setting{$_}{paths} })->{mean} } @order;
my @levels = map { $base + $_ * ($best - $base) } @SHARES;

# ---------------------------------------------------------------- curves

sub write_file {
    my ($path, @lines) = @_;
    open my $file, '>', $path or die "compare.pl: $path: $!\n";
    print $file map { join("\t", @$_) . "\n" } @lines;
    close $file or die "compare.pl: $path: $!\n";
}

# Mean, low, high for a figure; where there is no interval, the mean.
sub banded {
    my $of = interval(@_);
    return map { defined $_ ? sprintf '%.6g', $_ : 'nan' } $of->{mean}, $of->{low} // $of->{mean}, $of->{high} // $of->{mean};
}

mkdir "$data/methods" or -d "$data/methods" or die "compare.pl: $data/methods: $!\n";
my @curves = ([ '# file', qw(label method seeds name) ]);
my %means; # of an axis, a list per curve
for my $k (0 .. $#order) {
    my $of = $setting{ $order[$k] };
    my @paths = @{ $of->{paths} };
    my @rows = ([ '# update', map { ($_, "${_}_low", "${_}_high") } @AXES ]);
    for my $i (0 .. $#{ $paths[0]{update} }) {
        my @row = $paths[0]{update}[$i];
        for my $axis (@AXES) {
            my @values = map { $_->{$axis}[$i] } @paths;
            push @{ $means{$axis}[$k] }, grep { defined } interval(@values)->{mean};
            push @row, banded(@values);
        }
        push @rows, \@row;
    }
    write_file(sprintf('%s/methods/%d.tsv', $data, $k + 1), @rows);
    push @curves, [ sprintf('methods/%d.tsv', $k + 1), "$of->{title}, alpha $of->{alpha}", $number{ $of->{family} }, scalar @paths, $of->{family} ];
}
write_file("$data/methods/curves.tsv", @curves);
write_file("$data/methods/limits.tsv", [ '# axis', 'limits' ], map { [ $_, limits(grep { defined } @{ $means{$_} || [] }) ] } @AXES);

my @ends = ([ '# method', (map { ($_, "${_}_low", "${_}_high") } @AXES, qw(images wall)), 'alpha' ]);
my @fallen; # below their own start: they would squeeze the others into a corner
my $some_rise = grep { rise_of($_) > 0 } values %setting;
for my $of (@setting{@order}) {
    if ($some_rise && rise_of($of) < 0) {
        push @fallen, ["$of->{title} (alpha $of->{alpha})"];
        next;
    }
    push @ends, [ $number{ $of->{family} }, (map { my $axis = $_; banded(map { $_->{$axis}[-1] } @{ $of->{paths} }) } @AXES),
        (map { my $what = $_; banded(map { $_->{$what} } @{ $of->{costs} }) } qw(images wall)), 0 + $of->{alpha} ];
}
write_file("$data/methods/ends.tsv", @ends);
write_file("$data/methods/fallen.txt", @fallen);

# All of the curves with a margin, but for those that go ten times as far as the middle one: they leave the figure.
sub limits {
    my @curves = grep { @$_ } @_ or return '*:*';
    my @far = sort { $a <=> $b } map { max(map { abs } @$_) } @curves;
    my @inside = sort { $a <=> $b } map { @$_ } grep { max(map { abs } @$_) <= 10 * $far[ $#far / 2 ] } @curves;
    my $margin = @inside ? 0.05 * ($inside[-1] - $inside[0]) : 0;
    return $margin > 0 ? sprintf '%.6g:%.6g', $inside[0] - $margin, $inside[-1] + $margin : '*:*';
}

# ---------------------------------------------------------------- frontiers

my @frontiers = ([ '# file', qw(label method seeds) ]);
for my $family (@families) {
    my @rows = ([ '# update', (map { ($_, "${_}_low", "${_}_high") } @AXES), 'setting' ]);
    my $seeds;
    for my $level (map { $base + $_ / $STEPS * ($best - $base) } $FIRST .. $STEPS) {
        my ($nearest) = sort { $a->{mean} <=> $b->{mean} } map {
            my $at = matched($setting{$_}, $level);
            $at ? { at => $at, mean => interval(@{ $at->{distance} })->{mean}, key => $_ } : ()
        } grep { $setting{$_}{family} eq $family } @order;
        last unless $nearest;
        my $of = $setting{ $nearest->{key} };
        $seeds //= @{ $of->{paths} };
        my $at = $nearest->{at};
        push @rows, [ sprintf('%.6g', interval(@{ $at->{update} })->{mean}), (map { banded(@{ $at->{$_} }) } @AXES), "$of->{title}, alpha $of->{alpha}" ];
    }
    next unless @rows > 1; # a single point is a mark
    my $file = 'methods/' . $family =~ s/[^\w.+-]+/-/gr . '.tsv';
    write_file("$data/$file", @rows);
    push @frontiers, [ $file, $family, $number{$family}, $seeds ];
}
write_file("$data/methods/frontiers.tsv", @frontiers);

# ---------------------------------------------------------------- the table

my $names = $setting{ $order[0] }{paths}[0]{names};
my $diversity = $names->{diversity} // 'diversity';
my $judge = $names->{judge} // 'judge';
my @table = ([ '# method', 'alpha', 'seeds', (map { my $at = sprintf 'at reward %.3f', $_; map { "$at: $_" } 'distance', $diversity, $judge, 'updates' } @levels),
    (map { "at the end: $_" } 'updates', 'reward', 'distance', $diversity, $judge), 's per update', (map { "v per sample and update: $_" } 'in the loss', 'in all'),
    'images scored', 'wall time, s' ]);
for my $key (@order) {
    my $of = $setting{$key};
    my @paths = @{ $of->{paths} };
    my ($number, @counted) = (scalar @paths, grep { defined $_->{reward}[-1] } @paths);
    my @row = ($of->{method}, $of->{alpha}, @counted == $number ? $number : @counted . " of $number");
    for my $level (@levels) {
        my $at = matched($of, $level);
        push @row, map { my ($axis, $format) = @$_; $at ? ($at->{early} ? '~' : '') . shown($format, @{ $at->{$axis} }) : '-' } [ distance => '%.4f' ],
            [ diversity => '%.3f' ], [ judge => '%.3f' ], [ update => '%.0f' ];
    }
    push @row, map { my ($axis, $format) = @$_; shown($format, map { $_->{$axis}[-1] } @paths) } [ update => '%.0f' ], [ reward => '%.3f' ], [ distance => '%.4f' ],
        [ diversity => '%.3f' ], [ judge => '%.3f' ];
    my @costs = @{ $of->{costs} };
    my ($seconds) = sort { $a <=> $b } grep { defined } map { $_->{seconds} } @costs; # the least disturbed of them
    push @row, (defined $seconds ? sprintf '%.3f', $seconds : '-'), map { my $what = $_; my $m = interval(map { $_->{$what} } @costs)->{mean};
        defined $m ? sprintf '%.2f', $m : '-' } qw(loss all);
    push @row, map { my $what = $_; shown('%.0f', interval(map { $_->{$what} } @costs)->{mean}) } qw(images wall);
    push @table, \@row;
}
write_file("$data/methods.tsv", @table);

my @head = @{ $table[0] };
$head[0] =~ s/^# //;
print "base model: reward ", sprintf('%.3f', $base), (keys %starts > 1 ? ', the highest of ' . keys %starts : ''), "; best end: ", sprintf('%.3f', $best), "\n\n";
print '| ', join(' | ', @head), " |\n|", ' --- |' x @head, "\n";
for my $k (0 .. $#order) {
    my (undef, @cells) = @{ $table[ $k + 1 ] };
    print '| ', join(' | ', $setting{ $order[$k] }{title}, map { s/\+-/±/r =~ s/~/≈/r } @cells), " |\n";
}
