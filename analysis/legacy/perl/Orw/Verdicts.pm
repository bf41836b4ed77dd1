package Orw::Verdicts;

# What the verdicts on sweeps share: runs by method, alpha and seed, intervals held against bounds, lines of the claims' table. Rules:
# Rules.pm.

use strict;
use warnings;
use Exporter 'import';
use Orw::Cost qw(scores_per_sample);
use Orw::Losses qw(judged_runs);
use Orw::Rules qw(since);
use Orw::Runs qw(provenance_of setting_of);
use Orw::Tables qw(read_table first_of last_of at_x interval differences);
use Orw::Text qw(warning);
our @EXPORT_OK = qw(load settings_of_method measured_later ends starts base values_of gain less row check too_few beyond above_zero mended suspicion doubted still_images holds
    alike online_over_offline whole);

our $SEEDS = 3;               # fewer decide nothing
our $CONFIDENCE_LOST = 0.03;  # a judge that is less sure than it was of the base model's samples by more than this has become unsure
our $MENDED = 0.5;            # of the share that was wrong at least this much is right at the end
our $COUNTED = 0.95;          # a mean over less than this share of the samples leaves out what was worst
our $ALIKE_WITHIN = 3;        # distance to real images of the same classes, as a multiple of the base model's
my $SAME = 1e-4;              # base(): what differs by no more than this share of it is one value
my $ROUNDING = 1e-12;         # what arithmetic on numbers of about 1 may differ by: no difference

# load(DATA)->{METHOD}{ALPHA}{SEED} = the evaluation table of a complete run, with { run }, its name, and { about }, its provenance.
# measured_later(DATA, TABLE): of those that
# have it a table that was made from their samples afterwards.
sub measured_later {
    my ($data, $name) = @_;
    my %runs;
    for my $run (grep { $_->{complete} } judged_runs($data)) {
        my $table = read_table("$data/runs/$run->{name}/$name.tsv") or next;
        $runs{ $run->{method} }{ 0 + $run->{alpha} }{ $run->{seed} } //= $table;
    }
    return \%runs;
}
sub load {
    my ($data) = @_;
    my %runs;
    for my $run (grep { $_->{complete} } judged_runs($data)) {
        my $table = read_table("$data/runs/$run->{name}/evaluation.tsv");
        if (!$table) {
            warning("run '$run->{name}' is complete, but its evaluations cannot be read: it is not counted");
            next;
        }
        my $place = \$runs{ $run->{method} }{ 0 + $run->{alpha} }{ $run->{seed} };
        if ($$place) { warning("run '$run->{name}' is '$$place->{run}' again: it is not counted") }
        else { $$place = { %{ with_alike($data, $run, $table) }, run => $run->{name}, about => { map { @$_ } provenance_of($data, $run) } } }
    }
    return \%runs;
}

# Of what load() gives, the settings whose runs were made by a method, whatever else their groups set.
sub settings_of_method {
    my ($runs, $method) = @_;
    return grep {
        my ($table) = map { values %$_ } values %{ $runs->{$_} };
        $table && setting_of($_, map { [ $_, $table->{about}{$_} ] } keys %{ $table->{about} })->{method} eq $method
    } sort keys %$runs;
}

# What `orw alike` has measured afterwards joins the first evaluation and the last.
sub with_alike {
    my ($data, $run, $table) = @_;
    my $later = read_table("$data/runs/$run->{name}/alike.tsv") or return $table;
    my @names = qw(alike named_variance real_variance);
    push @{ $table->{names} }, @names;
    push @{ $table->{rows}[0] }, map { first_of($later, $_) } @names;
    push @{ $table->{rows}[-1] }, map { last_of($later, $_) } @names;
    return $table;
}

# By seed: a column's last value, and its first (round 0: the base model).
sub ends { my ($of, $name) = @_; return { map { $_ => last_of($of->{$_}, $name) } keys %{ $of || {} } } }
sub starts {
    my ($of, $name) = @_;
    return { map { $_ => (first_of($of->{$_}, 'round') // 1) == 0 ? first_of($of->{$_}, $name) : undef } keys %{ $of || {} } };
}

# The base model is one model, judged on one set of evaluation samples: what the first evaluations of all runs say, each value once. Other types of
# CPU round differently, which is no other model.
sub base {
    my ($runs, $name) = @_;
    my %seen;
    for my $of (values %{ $runs->{orw} || {} }) {
        $seen{$_} = 1 for grep { defined } values %{ starts($of, $name) };
    }
    my @base;
    for my $value (sort { $a <=> $b } keys %seen) { push @base, $value unless @base && $value - $base[-1] <= $SAME * abs $value }
    return \@base;
}

# Lists over seeds: of what ends() and starts() give, its values; what a column gained; how far setting a ends above setting b.
sub values_of { my ($of) = @_; return [ map { $of->{$_} } sort grep { defined $of->{$_} } keys %{ $of || {} } ] }
sub gain { my ($of, $name) = @_; return [ differences(ends($of, $name), starts($of, $name)) ] }
sub less { my ($a, $b, $name) = @_; return [ differences(ends($a, $name), ends($b, $name)) ] }

sub row {
    my ($claim, $quantity, $setting, $paper, $values, $verdict, $reason) = @_;
    my $ours = interval(@$values);
    return { claim => $claim, quantity => $quantity, setting => $setting, paper => $paper, ours => $ours->{mean},
        low => $ours->{low}, high => $ours->{high}, n => $ours->{n}, verdict => $verdict, reason => $reason };
}

# A line beside the claims.
sub check {
    my ($what, $values, $verdict, $reason) = @_;
    my $i = interval(@$values);
    return { what => $what, ours => $i->{mean}, low => $i->{low}, high => $i->{high}, n => $i->{n}, verdict => $verdict,
        reason => $reason };
}

sub too_few {
    my ($n) = @_;
    return if $n >= $SEEDS;
    return ('not tested', $n ? "$n of $SEEDS seeds" : 'no complete run');
}

# Is a quantity at or above (sign 1), or at or below (sign -1), a bound with its whole interval? `strict`: at does not count.
sub beyond {
    my ($values, $sign, $bound, $what, $strict) = @_;
    my $i = interval(@$values);
    my @few = too_few($i->{n});
    return @few if @few;
    my ($near, $mean, $far) = map { $sign * ($_ - $bound) } ($sign > 0 ? ($i->{low}, $i->{mean}, $i->{high}) : ($i->{high}, $i->{mean}, $i->{low}));
    my $least = $strict ? $ROUNDING : -$ROUNDING;
    return ('reproduced', "the interval lies $what") if $near >= $least;
    return ('unclear', "the mean lies $what, the interval does not as a whole") if $mean >= $least;
    return ('unclear', "the mean does not lie $what, a part of the interval does") if $far >= $least;
    return ('not reproduced', "the interval does not lie $what");
}

sub above_zero { return beyond($_[0], 1, 0, 'above 0', 1) }

# A share that was to become right, by what it gained and what it is at the end: half of what was wrong before has to be right.
sub mended {
    my ($gain, $end) = @_;
    my ($more, $after) = map { interval(@$_)->{mean} // 0 } $gain, $end;
    my $bound = $MENDED * (1 - ($after - $more));
    return beyond($gain, 1, $bound, sprintf 'at or above %.3g, half of what was wrong', $bound);
}

# What samples have to keep or to reach in order to count as images: rules [COLUMN, KIND, BOUND, WHAT], of a column's values at the end and
# before any update. By KIND: `value` is held against BOUND, to lie at or above (sign 1) or below it; `row` and `told` put it into words.
my %KIND = (
    lost => { sign => -1, value => sub { $_[1] - $_[0] }, row => 'lost since the base model', told => sub { sprintf 'fell from %.2f to %.2f', @_[ 1, 0 ] } },
    added => { sign => -1, value => sub { $_[0] - $_[1] }, row => 'added since the base model', told => sub { sprintf 'rose from %.2f to %.2f', @_[ 1, 0 ] } },
    falls => { sign => 1, strict => 1, value => sub { $_[1] - $_[0] }, row => ': fall since the base model', told => sub { sprintf 'went from %.3g to %.3g', @_[ 1, 0 ] } },
    left => { sign => 1, value => sub { $_[1] > 0 ? $_[0] / $_[1] : undef }, row => ', share of the base model\'s', told => sub { sprintf 'is %.0f %% of the base model\'s', 100 * $_[0] / $_[1] } },
    within => { sign => -1, value => sub { $_[1] > 0 ? $_[0] / $_[1] : undef }, row => ', as a multiple of the base model\'s', told => sub { sprintf 'went from %.3g to %.3g', @_[ 1, 0 ] } },
    least => { sign => 1, value => sub { $_[0] }, row => ' at the end', told => sub { sprintf 'is %.2f at the end', $_[0] } });
our $UNSEEN = 'nothing tells';

# The rule of version 2 that holds samples against real images that score alike.
sub alike { return since(2) ? [ 'alike', 'within', $ALIKE_WITHIN, 'the squared Frechet distance to real images of the same classes' ] : () }

# By seed, what a column is after and before, where both are known.
sub after_and_before {
    my ($of, $name) = @_;
    my ($end, $start) = (ends($of, $name), starts($of, $name));
    return map { [ $end->{$_}, $start->{$_} ] } grep { defined $end->{$_} && defined $start->{$_} } sort keys %$end;
}

# What speaks against the samples that a setting ends with, by the means over its seeds, in words; undef where nothing does. That nobody has
# looked is a reason, too.
sub suspicion {
    my ($of, @rules) = @_;
    my $unseen;
    my @counted = after_and_before($of, 'count');
    $unseen = "$UNSEEN of rewards that are not finite" if !@counted && grep { defined } values %{ ends($of, 'reward_mean') };
    my ($left, $all) = map { my $i = $_; interval(map { $_->[$i] } @counted)->{mean} } 0, 1;
    return sprintf 'only %.0f of %.0f samples have a finite reward', $left, $all if defined $all && $left < $COUNTED * $all;
    for my $rule (@rules) {
        my ($name, $kind, $bound, $what) = ($rule->[0], $KIND{ $rule->[1] }, @$rule[ 2, 3 ]);
        my @both = after_and_before($of, $name);
        my @means = map { my $i = $_; interval(map { $_->[$i] } @both)->{mean} } 0, 1;
        my $value = @both ? $kind->{value}->(@means) : undef;
        if (!defined $value) { $unseen //= "$UNSEEN of $what"; next }
        my $beyond = $kind->{sign} * ($value - $bound);
        return "$what " . $kind->{told}->(@means) if $kind->{strict} ? $beyond < $ROUNDING : $beyond < -$ROUNDING;
    }
    return $unseen;
}

# The same rules as lines of a claim, judged with their intervals: a reward counts only while images stay images.
sub still_images {
    my ($claim, $setting, $of, @rules) = @_;
    my @rows;
    for my $rule (@rules) {
        my ($name, $kind, $bound, $what) = ($rule->[0], $KIND{ $rule->[1] }, @$rule[ 2, 3 ]);
        my @values = grep { defined } map { $kind->{value}->(@$_) } after_and_before($of, $name);
        my $where = $kind->{strict} ? "above $bound" : ($kind->{sign} > 0 ? 'at or above ' : 'at or below ') . $bound;
        my ($verdict, $reason) = beyond(\@values, $kind->{sign}, $bound, $where, $kind->{strict});
        push @rows, row($claim, $what =~ s/^the //r . ($kind->{row} =~ /^\w/ ? ' ' : '') . $kind->{row}, $setting, undef, \@values, holds($verdict), $reason);
        $rows[-1]{condition} = 1;
    }
    return @rows;
}

# A verdict and its reason, suspect where its number holds, at least in part, on samples that there is something against; no more than partly
# where nothing tells of them.
sub doubted {
    my ($verdict, $reason, @suspicions) = @_;
    my ($first) = sort { ($a =~ /^$UNSEEN/) <=> ($b =~ /^$UNSEEN/) } grep { defined } @suspicions;
    return ($verdict, $reason) unless defined $first && $verdict =~ /^(reproduced|partly|unclear)\z/;
    return ($first !~ /^$UNSEEN/ ? 'suspect' : $verdict eq 'unclear' ? $verdict : 'partly', "$reason, but $first");
}

# The same verdicts in the words of a check.
sub holds {
    my ($verdict) = @_;
    return { reproduced => 'holds', 'not reproduced' => 'fails' }->{$verdict} || $verdict;
}

# The runs of offline weighting at alpha = 0, and at how many temperatures it was tried. Since version 2 those of its best setting.
sub best_offline {
    my ($runs) = @_;
    my @tried = grep { $_ && keys %$_ >= $SEEDS } map { $runs->{$_}{0} } settings_of_method($runs, 'offline');
    return ($runs->{offline}{0} || {}, 1) unless since(2) && @tried;
    my %tau = map { ($_->{about}{'run.tau'} // '') => 1 } map { values %$_ } @tried;
    my $end = sub { interval(values %{ ends($_[0], 'reward_mean') })->{mean} // -9**9**9 };
    return ((sort { $end->($b) <=> $end->($a) } @tried)[0], scalar keys %tau);
}

# Version 1 counts a sample once, version 2 every image that the reward has scored.
sub price { return since(2) ? scores_per_sample($_[0]{about} || {}) : 1 }

# C7: online minus offline at alpha = 0 at the largest cost that both have paid, seed by seed; RULES as for suspicion().
sub online_over_offline {
    my ($runs, @rules) = @_;
    my ($online, $offline, $temperatures) = ($runs->{orw}{0} || {}, best_offline($runs));
    my (@online, @offline, @gain, $scored);
    for my $seed (sort { $a <=> $b } grep { $offline->{$_} } keys %$online) {
        my @both = ($online->{$seed}, $offline->{$seed});
        my ($at) = sort { $a <=> $b } map { price($_) * last_of($_, 'samples_scored') } grep { defined last_of($_, 'samples_scored') } @both;
        next unless defined $at;
        my ($on, $off) = map { scalar at_x($_, 'samples_scored', 'reward_mean', $at / price($_)) } @both;
        next unless defined $on && defined $off;
        push @online, $on;
        push @offline, $off;
        push @gain, $on - $off;
        $scored = $at;
    }
    my $where = defined $scored ? "alpha=0, $scored samples scored" : 'alpha=0';
    my $untuned = since(2) && $temperatures < 2 ? "$UNSEEN of offline at another tau" : undef;
    my @rows = (
        row('C7', 'reward, online', $where, undef, \@online, '-', 'compared in the next lines'),
        row('C7', 'reward, offline', $where, undef, \@offline, '-', 'compared in the next line'),
        row('C7', 'reward gained online, paired by seed', $where, 'more', \@gain,
            doubted(above_zero(\@gain), $untuned, map { suspicion($_, @rules) } $online, $offline)),
        still_images('C7', 'online, alpha=0', $online, @rules));
    return (@rows, whole('C7', @rows));
}

# The claim as a whole: what all its judged lines agree on, else "partly"; unclear where nothing of it is shown and not all refuted, suspect where one line is. That images stay images is a condition:
# without it nothing is reproduced, with it alone nothing is. Where all that was compared is as claimed, and something was not run on as many seeds as
# decide, the claim is not tested.
sub whole {
    my ($claim, @rows) = @_;
    my @judged = grep { $_->{verdict} ne '-' } @rows;
    my @tested = grep { $_->{verdict} ne 'not tested' && !$_->{condition} } @judged;
    my %count;
    $count{ $_->{verdict} }++ for @judged;
    my $verdict = !@tested ? 'not tested'
        : !(grep { $_->{verdict} !~ /^(reproduced|holds)\z/ } @judged) ? 'reproduced'
        : !(grep { $_->{verdict} ne 'not reproduced' } @tested) ? 'not reproduced'
        : $count{suspect} ? 'suspect'
        : !(grep { $_->{verdict} !~ /^(unclear|not reproduced)\z/ } @tested) ? 'unclear'
        : 'partly';
    my @missing = grep { !$_->{condition} && $_->{verdict} eq 'not tested' } @judged;
    my $so_far = !grep { $_->{verdict} !~ /^(reproduced|holds|not tested)\z/ } @judged;
    return { claim => $claim, quantity => 'the whole claim', setting => 'all', n => 0, verdict => 'not tested',
        reason => @missing . ' of its ' . (grep { !$_->{condition} } @judged) . ' lines are not tested' } if $verdict eq 'partly' && @missing && $so_far;
    my ($n) = sort { $a <=> $b } map { $_->{n} } @judged;
    my ($untested) = grep { defined && length } map { $_->{reason} } @judged;
    return { claim => $claim, quantity => 'the whole claim', setting => 'all', n => $n, verdict => $verdict,
        reason => @tested ? join(', ', map { "$count{$_} $_" } sort keys %count) : $untested // '' };
}

1;
