package compression::claims;

# The verdicts on C3, C4, C5 and C7 from the exported tables of the compression experiment. Rules: Orw/Rules.pm.

use strict;
use warnings;
use Orw::Convergence qw(convergence);
use Orw::Losses qw(judged_runs);
use Orw::Rules qw(since);
use Orw::Runs qw(provenance_of);
use Orw::Tables qw(number last_of differences interval);
use Orw::Verdicts qw(load measured_later ends starts base values_of gain less row check too_few beyond above_zero suspicion doubted still_images holds
    online_over_offline whole);

our $VALUES = 6;           # C3: with fewer values of alpha a curve is not shown to be smooth
our $NEAR_NOTHING = 0.10;  # C4: a distance below this share of that at alpha = 0 counts as near 0
our $AT_FLOOR = 0.10;      # C5: bytes above the floor, as a share of the base model's
our $NEARLY_ALL = 0.90;    # C5: share of nearly blank samples
our $SIZE_WITHIN = 0.05;   # the base model's mean size against the training images'
our $ALIKE = 0.5;          # C3: from this alpha on samples have to stay like the base model's: smaller alphas may simplify them
my @NAMED = ('named_share', 'lost', 0.05, 'the share of samples that the classifier names surely');
my @NOT_BLANK = ('blank_share', 'added', 0.05, 'the share of nearly blank samples'); # which the classifier names surely, too
my @NEAR = ('frechet', 'within', 3, 'the squared Frechet distance to real images');
my @NEAR_SMALL = ('tilted', 'within', 3, 'the squared Frechet distance to real images that make as small files');

# judge(DATA, PAPER): as target_image::claims; no rows where the experiment was not run.
sub judge {
    my ($data, $paper) = @_;
    return { rows => [], checks => [] } unless judged_runs($data);
    my $runs = load($data);
    my $about = about($data);
    my $as_small = measured_later($data, 'tilted')->{orw} || {};
    # The paper's numbers are of CIFAR-10.
    my $dataset = ($about->{'data.train'} // 'unknown') =~ /^(\S+)/ ? $1 : 'unknown';
    $paper = {} unless $dataset =~ /^cifar10(?!-drawn)/;
    my @alphas = sort { $a <=> $b } keys %{ $runs->{orw} || {} };
    my @rows = (rewards($runs, $as_small, \@alphas, $paper), distances($runs, \@alphas, $paper), blank($runs), online_over_offline($runs));
    $_->{dataset} = $dataset for @rows;
    return { rows => \@rows, checks => [ checks($runs, \@alphas, $about, $data) ], dataset => $dataset };
}

sub about {
    my ($data) = @_;
    my ($first) = grep { $_->{complete} } judged_runs($data);
    return { defined $first ? map { @$_ } provenance_of($data, $first) : () };
}

# What an alpha's samples have to keep, as [TABLES, RULE] (Orw::Verdicts): near real images, where it is known of every seed near those that
# make as small files (a seed of which it is not known has left them the farthest). All real images are left behind by any small files, however good.
sub keeps {
    my ($runs, $as_small, $alpha) = @_;
    my $found = ends($as_small->{$alpha}, 'tilted');
    my $known = !grep { !defined $found->{$_} } keys %{ $runs->{orw}{$alpha} };
    return ([ $runs->{orw}{$alpha}, \@NAMED, since(4) ? \@NOT_BLANK : () ], $known ? [ $as_small->{$alpha}, \@NEAR_SMALL ] : [ $runs->{orw}{$alpha}, \@NEAR ]);
}
sub against { return map { suspicion(@$_) } keeps(@_) }

# A quantity at neighbouring alphas: does it fall from each to the next, paired by seed?
sub falls {
    my ($claim, $what, $runs, $alphas, $name, $as_small) = @_;
    my @rows;
    for my $i (1 .. $#$alphas) {
        my ($less, $more) = @$alphas[ $i - 1, $i ];
        my @fall = differences(map { ends($runs->{orw}{$_}, $name) } $less, $more);
        my @against = map { against($runs, $as_small, $_) } grep { $claim eq 'C3' && $_ >= $ALIKE } $less, $more;
        push @rows, row($claim, "$what: fall, paired by seed", "alpha=$less to $more", 'falls', \@fall, doubted(above_zero(\@fall), @against));
    }
    return @rows;
}

sub rewards {
    my ($runs, $as_small, $alphas, $paper) = @_;
    my @rows = (row('C3', 'reward (-kB) before any update', 'base', $paper->{'C3|reward (-kB)|base'}, base($runs, 'reward_mean'), '-',
        'every alpha is held against it'));
    for my $alpha (@$alphas) {
        my $of = $runs->{orw}{$alpha};
        my ($verdict, $reason) = above_zero(gain($of, 'reward_mean'));
        $reason =~ s/above 0/above the base model/;
        ($verdict, $reason) = doubted($verdict, $reason, against($runs, $as_small, $alpha)) if $alpha >= $ALIKE;
        push @rows, row('C3', 'reward (-kB) at the end', "alpha=$alpha", $paper->{"C3|reward (-kB)|alpha=$alpha"},
            values_of(ends($of, 'reward_mean')), $verdict, $reason);
    }
    push @rows, beside_drift($runs, $alphas);
    push @rows, falls('C3', 'reward', $runs, $alphas, 'reward_mean', $as_small);
    for my $alpha (grep { $_ >= $ALIKE } @$alphas) {
        push @rows, map { still_images('C3', "alpha=$alpha", @$_) } keeps($runs, $as_small, $alpha);
    }
    my $whole = whole('C3', @rows);
    if ($whole->{verdict} eq 'reproduced' && @$alphas < $VALUES) {
        $whole->{verdict} = 'partly';
        $whole->{reason} .= ', but at ' . scalar(@$alphas) . " values of alpha; a smooth curve takes $VALUES";
    }
    return (@rows, $whole);
}

# A model that learns from its own samples drifts towards smaller files without any reward: what there is beyond that. (A large alpha holds it.)
sub beside_drift {
    my ($runs, $alphas) = @_;
    my $even = ($runs->{control} || {})->{0} or return;
    return map { row('C3', 'reward above the control without a reward, paired by seed', "alpha=$_", undef, less($runs->{orw}{$_}, $even, 'reward_mean'), '-', '') } @$alphas;
}

sub distances {
    my ($runs, $alphas, $paper) = @_;
    my @rows;
    for my $alpha (@$alphas) {
        push @rows, row('C4', 'velocity distance, on the path', "alpha=$alpha", $paper->{"C4|distance|alpha=$alpha"},
            values_of(ends($runs->{orw}{$alpha}, 'distance')), '-', 'compared in the next lines');
    }
    for my $pair ([ distance => 'velocity distance, on the path' ],
        [ distance_trajectory => 'velocity distance, on the trajectories' ], [ sliced_w2 => 'sliced W2 of samples' ]) {
        my ($name, $what) = @$pair;
        next unless @$alphas > 1;
        push @rows, falls('C4', $what, $runs, $alphas, $name);
        push @rows, left($runs, $alphas, $name, $what);
    }
    return (@rows, whole('C4', @rows));
}

# What the largest alpha leaves of the distance at alpha = 0.
sub left {
    my ($runs, $alphas, $name, $what) = @_;
    my ($none, $most) = map { ends($runs->{orw}{$_}, $name) } 0, $alphas->[-1];
    my @share = map { $most->{$_} / $none->{$_} } grep { defined $most->{$_} && $none->{$_} } sort keys %$none;
    return row('C4', "$what: share of alpha=0's that is left", "alpha=$alphas->[-1]", 'near 0', \@share, shrinks(\@share, $NEAR_NOTHING, "alpha=0's"));
}

# Is a share of something at or below a bound? Partly, where it has surely shrunk and not surely so far.
sub shrinks {
    my ($share, $bound, $whose) = @_;
    my ($verdict, $reason) = beyond($share, -1, $bound, "at or below $bound of $whose");
    return ($verdict, $reason) unless $verdict =~ /^(?:not reproduced|unclear)\z/ && interval(@$share)->{high} < 1;
    return ('partly', "shrinks, yet not surely to $bound of $whose");
}

# Nearly blank images at the format's floor, at alpha = 0.
sub blank {
    my ($runs) = @_;
    my $of = $runs->{orw}{0};
    my ($end, $start) = (ends($of, 'bytes_above_floor'), starts($of, 'bytes_above_floor'));
    my @share = map { $end->{$_} / $start->{$_} } grep { defined $end->{$_} && $start->{$_} } sort keys %$end;
    my $blank = values_of(ends($of, 'blank_share'));
    my @rows = (row('C5', 'bytes above the floor at the end', 'alpha=0', undef, values_of($end), '-', 'compared in the next line'),
        row('C5', "bytes above the floor, share of the base model's", 'alpha=0', 'near 0', \@share, shrinks(\@share, $AT_FLOOR, "the base model's")),
        row('C5', 'share of nearly blank samples', 'alpha=0', 'nearly all', $blank,
            beyond($blank, 1, $NEARLY_ALL, "at or above $NEARLY_ALL")));
    return (@rows, whole('C5', @rows));
}

sub checks {
    my ($runs, $alphas, $about, $data) = @_;
    my @checks = (size_check($runs, $about));
    for my $alpha (@$alphas) { push @checks, convergence_check($runs->{orw}{$alpha}, $alpha) }
    for my $alpha (@$alphas) {
        push @checks, check("Frechet distance in classifier features to the test images, alpha=$alpha",
            values_of(ends($runs->{orw}{$alpha}, 'frechet')), '-', sprintf 'base model %s, as many training images %s',
            map { defined $_ ? sprintf('%.4g', $_) : 'unknown' } base($runs, 'frechet')->[0], number($about->{'data.frechet'}));
    }
    return @checks;
}

# Has the base model learnt its data, as far as sizes tell?
sub size_check {
    my ($runs, $about) = @_;
    my ($size, $images) = (base($runs, 'bytes_mean')->[0], number($about->{'data.bytes_mean'}));
    return unless defined $size && $images;
    my $apart = $size / $images - 1;
    return check("base model's mean size over the training images', minus 1", [$apart], abs $apart <= $SIZE_WITHIN ? 'holds' : 'fails',
        sprintf 'bytes %.0f and %.0f; has to be within %g', $size, $images, $SIZE_WITHIN);
}

sub convergence_check {
    my ($of, $alpha) = @_;
    my (@change, @at, $updates);
    for my $seed (sort { $a <=> $b } keys %$of) {
        my $found = convergence($of->{$seed}, starts($of, 'reward_sd')->{$seed}) or next;
        push @change, $found->{change};
        push @at, $found->{at} if $found->{converged};
        $updates = $found->{updates};
    }
    return unless @change;
    my $all = @at == @change;
    return check(sprintf("reward's rise over the last %d updates, in deviations of the base model's rewards, alpha=%s", $updates, $alpha),
        \@change, $all ? 'converged' : "budget's end",
        $all ? sprintf('below %g; every seed has converged by update %d', $Orw::Convergence::THRESHOLD, (sort { $b <=> $a } @at)[0])
        : sprintf('%d of %d seeds have not converged: the values are those at the end of the budget', @change - @at, scalar @change));
}

1;
