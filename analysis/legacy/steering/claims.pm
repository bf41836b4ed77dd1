package steering::claims;

# The verdict on C6 from the exported tables of the steering experiment. Rules: Orw/Rules.pm.

use strict;
use warnings;
use Orw::Losses qw(judged_runs);
use Orw::Rules qw(since);
use Orw::Tables qw(interval);
use Orw::Verdicts qw(load ends starts base values_of gain less row check above_zero mended suspicion doubted still_images alike whole);
use steering::photographs;

our $SLIGHTLY = 0.5;     # the largest alpha trails "slightly" where it has more than this share of alpha = 0's rise
our $SPREAD_LEFT = 0.5;  # of the base model's spread in pixels: below, samples may be all alike
our $PAPERS_ALPHA = 1;   # version 2 compares this one with 0, version 1 the largest
my @PIXELS = ('pairwise_variance', 'left', $SPREAD_LEFT, 'the pairwise variance of the pixels');
my @NEARER = ('frechet_named', 'falls', 0, 'the squared Frechet distance to real images of what the text names');
# What samples must not lose. Variety in the judge's features would not do: real images of one thing have next to none.
my @RULES = (\@NEARER, \@PIXELS);

# judge(DATA, PAPER): as target_image::claims; no rows where the experiment was not run.
sub judge {
    my ($data, $paper) = @_;
    return { rows => [], checks => [] } unless judged_runs($data);
    my $runs = load($data);
    return steering::photographs::judge($data, $runs, $paper) if steering::photographs::is_judged_so($runs);
    my $orw = $runs->{orw} || {};
    my @alphas = sort { $a <=> $b } keys %$orw;
    my @rows = (rewards($orw, \@alphas, $paper), (map { still_images('C6', "alpha=$_", $orw->{$_}, @RULES, alike()) } @alphas),
        control($orw, $runs->{control}{0}, \@alphas), between($orw, \@alphas));
    return { rows => [ @rows, whole('C6', @rows) ], checks => [ map { checks($orw->{$_}, $_) } @alphas ] };
}

sub doubts { my ($of) = @_; return suspicion($of, @RULES, alike()) }

# Under every alpha the score rises, and so does the share of samples that the judge calls what the text names.
sub rewards {
    my ($orw, $alphas, $paper) = @_;
    my $runs = { orw => $orw };
    my @rows = (row('C6', 'reward before any update', 'base', $paper->{'C6|reward|base'}, base($runs, 'reward_mean'), '-',
            'the paper\'s: another image-text model, whose score has another scale'),
        row('C6', 'share judged right before any update', 'base', undef, base($runs, 'judge_right'), '-', ''),
        row('C6', 'variance of the pixels before any update', 'base', undef, base($runs, 'pairwise_variance'), '-', 'between samples'));
    for my $alpha (@$alphas) {
        my $of = $orw->{$alpha};
        push @rows, map { row('C6', "$_->[1] at the end", "alpha=$alpha", $_->[2], values_of(ends($of, $_->[0])), '-', '') }
            [ reward_mean => 'reward', $paper->{"C6|reward at update 1000|alpha=$alpha"} ], [ judge_right => 'share judged right' ],
            [ pairwise_variance => 'variance of the pixels' ];
        my ($rise, $right) = map { gain($of, $_) } qw(reward_mean judge_right);
        my @judged = mended($right, values_of(ends($of, 'judge_right')));
        push @rows, row('C6', 'reward: rise, paired by seed', "alpha=$alpha", 'rises', $rise, doubted(above_zero($rise), doubts($of))),
            row('C6', 'share judged right: rise, paired by seed', "alpha=$alpha", 'rises', $right, doubted(@judged, doubts($of)));
    }
    return @rows;
}

# A model that learns from its own samples drifts without any reward, and its score with it: what there is beyond that.
sub control {
    my ($orw, $even, $alphas) = @_;
    return () unless $even;
    my @rows;
    for my $pair ([ reward_mean => 'reward' ], [ judge_right => 'share judged right' ]) {
        push @rows, row('C6', "$pair->[1] at the end", 'no reward (control), alpha=0', undef, values_of(ends($even, $pair->[0])), '-', '');
        for my $alpha (@$alphas) {
            my $more = less($orw->{$alpha}, $even, $pair->[0]);
            push @rows, row('C6', "$pair->[1]: above the control without a reward, paired by seed", "alpha=$alpha", 'more', $more,
                doubted(above_zero($more), doubts($orw->{$alpha})));
        }
    }
    return @rows;
}

# The largest alpha against 0: a little less reward, more variety.
sub between {
    my ($orw, $alphas) = @_;
    my $most = @$alphas && $alphas->[-1] > 0 ? $alphas->[-1] : 1;
    $most = $PAPERS_ALPHA if since(2) && %{ $orw->{$PAPERS_ALPHA} || {} };
    my $elsewhere = since(2) && $most != $PAPERS_ALPHA ? "$Orw::Verdicts::UNSEEN of the paper's alpha=$PAPERS_ALPHA" : undef;
    my ($none, $with) = @$orw{ 0, $most };
    my ($behind, $kept) = (less($none, $with, 'reward_mean'), less($with, $none, 'pairwise_variance'));
    my ($all, $part) = map { rises($_) } $none, $with;
    my @both = grep { defined $part->{$_} } sort keys %$all;
    my @more = map { $part->{$_} - $SLIGHTLY * $all->{$_} } @both;
    my ($verdict, $reason) = above_zero(\@more);
    my ($whole, $left) = map { my $of = $_; interval(map { $of->{$_} } @both)->{mean} } $all, $part;
    ($verdict, $reason) = ('not reproduced', 'alpha=0 itself does not rise') if defined $whole && $whole <= 0;
    $reason .= sprintf '; of the mean rise %.2f is left', $left / $whole if defined $left && $whole && $whole > 0;
    my @doubts = (doubts($with), doubts($none), $elsewhere);
    return (row('C6', 'reward: fall, paired by seed', "alpha=0 to $most", 'falls', $behind, doubted(above_zero($behind), @doubts)),
        row('C6', "reward: rise beyond $SLIGHTLY of alpha=0's, paired by seed", "alpha=$most", 'slightly less', \@more,
            doubted($verdict, $reason, @doubts)),
        row('C6', 'variance of the pixels kept, paired by seed', "alpha=$most over 0", 'more', $kept,
            since(2) ? ('-', 'samples of other things count here; the next lines decide') : doubted(above_zero($kept), $doubts[0])),
        since(2) ? among_named($with, $none, $most, $doubts[0], $elsewhere) : ());
}

# Variety among the samples that show what the text names. Among all samples, whatever is left over from the base model passes for variety.
sub among_named {
    my ($with, $none, $alpha, @doubts) = @_;
    my $kept = less($with, $none, 'named_variance');
    my $what = 'variance of the pixels among samples judged right';
    return ((map { row('C6', $what, $_->[0], undef, values_of(ends(@$_[ 1, 2 ])), '-', '') }
            [ 'real images', $none, 'real_variance' ], [ 'alpha=0', $none, 'named_variance' ], [ "alpha=$alpha", $with, 'named_variance' ]),
        row('C6', "$what: kept, paired by seed", "alpha=$alpha over 0", 'more', $kept, doubted(above_zero($kept), @doubts)));
}

# By seed: what the reward gained.
sub rises {
    my ($of) = @_;
    my ($end, $start) = map { $_->($of, 'reward_mean') } \&ends, \&starts;
    return { map { $_ => $end->{$_} - $start->{$_} } grep { defined $end->{$_} && defined $start->{$_} } keys %$end };
}

# Beside the claim: are samples still images?
sub checks {
    my ($of, $alpha) = @_;
    my ($end, $start) = map { $_->($of, 'pairwise_variance') } \&ends, \&starts;
    my @share = map { $end->{$_} / $start->{$_} } grep { defined $end->{$_} && $start->{$_} } sort keys %$end;
    my $mean = interval(@share)->{mean};
    return check("pairwise variance of the pixels at the end, share of the base model's, alpha=$alpha", \@share,
        !defined $mean ? 'unknown' : $mean < $SPREAD_LEFT ? 'suspect' : 'plausible', "suspect below $SPREAD_LEFT: all samples may be alike");
}

1;
