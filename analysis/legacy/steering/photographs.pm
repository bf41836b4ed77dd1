package steering::photographs;

# The verdict on C6 where DINOv2 judges (evaluate.metrics = dino, experiment.judge = none). Rules: Orw/Rules.pm.

use strict;
use warnings;
use Orw::Tables qw(last_of);
use Orw::Verdicts qw(measured_later ends starts base values_of gain less row check beyond above_zero suspicion doubted still_images whole);

our $RIGHT = 0.9; # share judged right at alpha = 0
our $MOST = 0.5;  # of alpha = 0's rise in that share, alpha = 1 keeps more
my @RULES = ([ 'dino_sure', 'lost', 0.1, 'the share that DINOv2 names surely' ], [ 'pairwise_variance', 'left', 0.5, 'the pairwise variance of the pixels' ]);
my %WORDS = (reward_mean => 'reward', dino_share => 'share judged right', dino_class_variety => 'variety among samples judged right',
    dino_sure => 'share named surely');

# Of what load() gives.
sub is_judged_so {
    my ($runs) = @_;
    return @{ base($runs, 'dino_share') } && !@{ base($runs, 'judge_right') };
}

sub judge {
    my ($data, $runs, $paper) = @_;
    my ($none, $with) = map { $runs->{orw}{$_} || {} } 0, 1;
    my @settings = ([ 'alpha=0', $none ], [ 'alpha=1', $with ], [ 'offline', $runs->{offline}{0} || {} ], [ 'no reward (control)', $runs->{control}{0} || {} ]);
    my @rows = (
        (map { row('C6', "$WORDS{$_} before any update", 'base', undef, base($runs, $_), '-', '') } qw(reward_mean dino_share dino_sure)),
        (map { levels(@$_) } @settings), papers_score($data, $paper),
        (map { rises(@$_, @settings[ 2, 3 ]) } @settings[ 0, 1 ]), between($none, $with));
    return { rows => [ @rows, whole('C6', @rows) ], checks => [ other_rewards($runs) ] };
}

sub levels {
    my ($setting, $of) = @_;
    return map { row('C6', "$WORDS{$_} at the end", $setting, undef, values_of(ends($of, $_)), '-', '') } qw(reward_mean dino_share dino_sure dino_class_variety);
}

# The softmax over the text and its denial, which figures.sh takes of the final samples.
sub papers_score {
    my ($data, $paper) = @_;
    my $later = measured_later($data, 'denial');
    my $what = 'score against the text\'s denial';
    return (row('C6', "$what before any update", 'base', $paper->{'C6|reward|base'}, base($later, 'denial'), '-', 'the paper\'s: by another image-text model'),
        map { row('C6', "$what at the end", "alpha=$_", $paper->{"C6|reward at update 1000|alpha=$_"}, values_of(ends($later->{orw}{$_}, 'denial')), '-', '') } 0, 1);
}

sub rises {
    my ($setting, $of, $offline, $control) = @_;
    my $doubt = suspicion($of, @RULES);
    my $above = sub { row('C6', "$_[0], paired by seed", $setting, $_[1], $_[2], doubted(above_zero($_[2]), $doubt)) };
    my $right = values_of(ends($of, 'dino_share'));
    return ((map { $above->("$WORDS{$_}: rise", 'rises', gain($of, $_)) } qw(reward_mean dino_share)),
        (map { $above->("$WORDS{dino_share}: above $_->[0]", 'more', less($of, $_->[1], 'dino_share')) } $control, $setting eq 'alpha=0' ? $offline : ()),
        $setting eq 'alpha=0' ? row('C6', "nearly all are judged right", $setting, undef, $right, doubted(beyond($right, 1, $RIGHT, "at or above $RIGHT"), $doubt)) : (),
        still_images('C6', $setting, $of, @RULES));
}

sub between {
    my ($none, $with) = @_;
    my ($start, $all, $part) = (starts($none, 'dino_share'), map { ends($_, 'dino_share') } $none, $with);
    my @more = map { $part->{$_} - $start->{$_} - $MOST * ($all->{$_} - $start->{$_}) }
        grep { defined $part->{$_} && defined $all->{$_} && defined $start->{$_} } sort keys %$all;
    my $kept = less($with, $none, 'dino_class_variety');
    my $doubt = suspicion($with, @RULES);
    return (row('C6', "$WORDS{dino_share}: rise beyond $MOST of alpha=0's, paired by seed", 'alpha=1', 'slightly less', \@more, doubted(above_zero(\@more), $doubt)),
        row('C6', "$WORDS{dino_class_variety}: kept, paired by seed", 'alpha=1 over 0', 'more', $kept, doubted(above_zero($kept), $doubt)));
}

# Where groups have other rewards: what each reward does to every measure, its own and those that it does not see.
sub other_rewards {
    my ($runs) = @_;
    my @checks;
    for my $alphas (map { $runs->{$_} } grep { /\Aorw\b/ } sort keys %$runs) {
        for my $alpha (sort { $a <=> $b } keys %$alphas) {
            my $of = $alphas->{$alpha};
            my ($first) = map { $of->{$_} } sort keys %$of;
            for my $column (qw(reward_mean dino_share dino_sure), grep { /\A(part|watched)_/ && !/_sd\z/ } @{ $first->{names} }) {
                next unless defined last_of($first, $column);
                push @checks, check("$column: change, paired by seed, reward $first->{about}{'run.reward'}, alpha=$alpha", gain($of, $column), '-', '');
            }
        }
    }
    return @checks;
}

1;
