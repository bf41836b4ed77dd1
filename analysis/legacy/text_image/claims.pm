package text_image::claims;

# The verdicts on C8, C9, C10 and C13 from the exported tables of the text-image experiment. Rules: Orw/Rules.pm.

use strict;
use warnings;
use Orw::Losses qw(judged_runs);
use Orw::Rules qw(since);
use Orw::Runs qw(provenance_of setting_of);
use Orw::Tables qw(read_table number last_of interval);
use Orw::Verdicts qw(load ends starts base values_of gain less row check above_zero mended suspicion doubted still_images alike whole);

our $JUDGE_RIGHT = 0.97;    # the judge reads at least this share of clean scenes right
our $JUDGE_ACCEPTS = 0.02;  # and takes at most this share of junk for a scene
our $SPREAD_LEFT = 0.25;    # a pairwise variance below this share of the base model's is no scene any more
our $BOTH_THERE = 0.85;     # both objects are recognised in at least this share of the samples: they are still scenes
our $PIXELS = 'variance of the pixels within a prompt';
our $MOST_PROMPTS = 1000;   # that have a line of their own
our @METHODS = qw(orw raft reft);
our @REWARDS = qw(alignment detection preference);
our %NAME = (orw => 'ORW', raft => 'RAFT', reft => 'ReFT', control => 'no reward (control)');
# The paper's table, whose scores are of Stable Diffusion 3 on another scale: for orientation.
our %PAPER = ('raft 0' => 'RAFT', 'reft 0' => 'ReFT', 'orw 0' => 'ORW without W2', 'raft 1' => 'RAFT + W2', 'reft 1' => 'ReFT + W2',
    'orw 1' => 'ORW-CFM-W2');

# What a setting is, by the provenance of its runs: { method, KEY => value }. What the main sweep's own group sets is no key of any.
sub kind {
    my ($runs, $setting) = @_;
    my ($its, $main) = map {
        my ($run) = map { values %$_ } values %{ $runs->{$_} || {} };
        my $about = $run && $run->{about} || {};
        setting_of($_, map { [ $_, $about->{$_} ] } keys %$about);
    } $setting, 'orw';
    my %common = map { $_->{key} => $_->{value} } @{ $main->{keys} };
    return { method => $its->{method}, map { $_->{key} => $_->{value} } grep { ($common{ $_->{key} } // '') ne $_->{value} } @{ $its->{keys} } };
}

# The settings of a method that have this key alone (with this value), or, without KEY, none.
sub having {
    my ($runs, $method, $key, $value) = @_;
    return grep {
        my %kind = %{ kind($runs, $_) };
        delete $kind{method} eq $method && join(' ', keys %kind) eq ($key // '') && (!defined $value || $kind{$key} eq $value);
    } sort keys %$runs;
}

# ORW, RAFT and ReFT, also at learning rates of their own; behind them the control, and the three on adapters and under other rewards.
sub at_rates { return having(@_), having(@_, 'finetune.rate') }
sub methods { my ($runs) = @_; return map { at_rates($runs, $_) } @METHODS }
sub rivals { my ($runs) = @_; return map { at_rates($runs, $_) } grep { $_ ne 'orw' } @METHODS }
sub variants { my ($runs, $method) = @_; return having($runs, $method, 'adapters'), map { having($runs, $method, reward => $_) } @REWARDS }
sub all_settings { my ($runs) = @_; return methods($runs), having($runs, 'control'), map { variants($runs, $_) } @METHODS }

# judge(DATA, PAPER): as target_image::claims; no rows where the experiment was not run.
sub judge {
    my ($data, $paper) = @_;
    return { rows => [], checks => [] } unless judged_runs($data);
    my $runs = load($data);
    my %about = about($data);
    my $main = $about{'run.reward'} // 'alignment';
    my ($alpha) = sort { $b <=> $a } keys %{ $runs->{orw} || {} };
    $alpha = 1 unless $alpha;
    my @rows = (scores($runs, $main, $alpha, $paper), spatial($runs, $alpha, \%about), rewards($runs, $main, $alpha),
        attributes($runs->{orw}{$alpha}, \%about));
    return { rows => \@rows, checks => [ checks($runs, $alpha, $data, $main) ] };
}

sub about {
    my ($data) = @_;
    my ($first) = grep { $_->{complete} && $_->{method} eq 'orw' } judged_runs($data);
    return defined $first ? map { @$_ } provenance_of($data, $first) : ();
}

# What speaks against a setting's samples.
my @OBJECTS = ('judge_objects', 'least', $BOTH_THERE, 'the share of samples in which both objects are recognised');
my @SPREAD = ('pairwise_variance', 'left', $SPREAD_LEFT, 'the pairwise variance of the pixels');
sub image_rules { return \@SPREAD, \@OBJECTS, since(4) ? alike() : () }
sub doubts { return suspicion($_[0], image_rules()) }

# What a setting's runs have learnt from, in words.
sub scored { my %of = map { $_ => 1 } grep { defined } values %{ ends($_[0], 'samples_scored') }; return join ' or ', sort { $a <=> $b } keys %of }

sub setting { my ($runs, $method, $alpha) = @_; return name_of($runs, $method) . ", alpha=$alpha" }
sub name_of {
    my $kind = kind(@_);
    return join '', $NAME{ $kind->{method} }, $kind->{adapters} ? ' on adapters' : (), map({ ", rate $_" } $kind->{'finetune.rate'} // ()),
        map { ", $_" } $kind->{reward} // ();
}

# Since version 3 a claim about several methods or rewards has no verdict while one of them has no run.
sub unless_absent {
    my ($whole, @absent) = @_;
    return $whole unless since(3) && @absent && $whole->{verdict} ne 'not tested';
    return { %$whole, n => 0, verdict => 'not tested', reason => 'no run of ' . join ' or ', @absent };
}

# C8: score and variety of every method with and without its W2 term; what is claimed of them, paired by seed.
sub scores {
    my ($runs, $main, $alpha, $paper) = @_;
    my @rows = map { row('C8', $_->[1], 'base', $_->[2], base($runs, $_->[0]), '-', $_->[3]) } (
        [ $main, "score ($main)", $paper->{'C8|score / variety|base'}, 'the paper\'s: score / variety of SD3, another scale' ],
        [ 'variety', 'variety', undef, 'mean pairwise 1 - cosine of the judge\'s features, within prompts: mostly how wrong the objects and their places are' ]);
    my $before = base($runs, 'prompt_variance');
    push @rows, row('C8', $PIXELS, 'base', undef, $before, '-', '') if @$before;
    for my $method (all_settings($runs)) {
        my $kind = kind($runs, $method);
        for my $a (sort { $a <=> $b } keys %{ $runs->{$method} }) {
            my $name = !$kind->{adapters} && !$kind->{reward} && $PAPER{ "$kind->{method} " . ($a > 0 ? 1 : 0) };
            push @rows, row('C8', "score ($main)", setting($runs, $method, $a), $name ? $paper->{"C8|score / variety|$name"} : undef,
                values_of(ends($runs->{$method}{$a}, $main)), '-', '');
            push @rows, row('C8', 'variety', setting($runs, $method, $a), undef, values_of(ends($runs->{$method}{$a}, 'variety')), '-', '');
            my $pixels = values_of(ends($runs->{$method}{$a}, 'prompt_variance'));
            push @rows, row('C8', $PIXELS, setting($runs, $method, $a), undef, $pixels, '-', '') if @$pixels;
        }
    }
    my $ours = $runs->{orw}{$alpha};
    my @absent = grep { $_ ne 'orw' && !(() = at_rates($runs, $_)) } @METHODS;
    for my $other (rivals($runs)) {
        for my $a (sort { $a <=> $b } keys %{ $runs->{$other} }) {
            my $more = less($ours, $runs->{$other}{$a}, $main);
            my ($here, $there) = map { scored($_) } $ours, $runs->{$other}{$a};
            push @rows, row('C8', 'score above another method\'s, paired by seed', "ORW-CFM-W2 over " . setting($runs, $other, $a), 'more', $more,
                $here eq $there ? doubted(above_zero($more), doubts($ours), doubts($runs->{$other}{$a})) : ('not tested', "it has learnt from $there scored samples, ORW from $here"));
        }
    }
    push @rows, plainly($runs, $main, $alpha);
    for my $method (map { my @there = at_rates($runs, $_); @there ? @there : $_ } @METHODS) {
        my ($with, $without) = map { $runs->{$method}{$_} } $alpha, 0;
        my $kept = $with && $without ? less($with, $without, 'prompt_variance') : [];
        next unless @$kept || $method eq 'orw';
        push @rows, row('C8', 'variety kept by the W2 term, paired by seed', name_of($runs, $method) . ", alpha=$alpha over 0", 'more', $kept,
            $method eq 'orw' ? doubted(above_zero($kept), doubts($with)) : ('-', '')); # of the others the paper says nothing
    }
    push @rows, still_images('C8', "ORW-CFM-W2, alpha=$alpha", $ours, image_rules());
    return (@rows, unless_absent(whole('C8', @rows), @absent));
}

# What the paper's table shows besides, and nothing is claimed of: the term itself raises each method's score, and ORW without it is above the others.
sub plainly {
    my ($runs, $main, $alpha) = @_;
    my @rows;
    for my $method (methods($runs)) {
        my ($with, $without) = map { $runs->{$method}{$_} } $alpha, 0;
        my $added = less($with, $without, $main);
        push @rows, row('C8', 'score added by the W2 term, paired by seed', name_of($runs, $method) . ", alpha=$alpha over 0", 'more', $added, '-', '') if @$added;
    }
    for my $other (rivals($runs)) {
        my $more = less($runs->{orw}{0}, $runs->{$other}{0}, $main);
        push @rows, row('C8', 'score above another method\'s without the W2 term, paired by seed', 'ORW, alpha=0 over ' . setting($runs, $other, 0), 'more', $more,
            '-', '') if @$more;
    }
    return @rows;
}

# C9: prompts that come out right by the judge, all together, seen and held out, one by one.
sub spatial {
    my ($runs, $alpha, $about) = @_;
    my $ours = $runs->{orw}{$alpha};
    my @rows = row('C9', 'share judged right', 'base', undef, base($runs, 'judge_right'), '-', 'on the chosen prompts, new noise');
    my ($all, $seen) = map { number($about->{"prompts.$_"}) } qw(count seen);
    for my $group ([ judge_right => 'all chosen prompts', 1 ], [ judge_right_seen => 'seen in pre-training', $seen // 1 ],
        [ judge_right_held_out => 'held out from it', defined $seen ? ($all // 0) - $seen : 1 ]) {
        my ($gain, $end) = (gain($ours, $group->[0]), values_of(ends($ours, $group->[0])));
        push @rows, row('C9', 'share judged right, gained over the base', "ORW-CFM-W2, $group->[1]", 'right', $gain,
            doubted(mended($gain, $end), doubts($ours)))
            if $group->[2] > 0;
    }
    push @rows, row('C9', 'share judged right at the end', 'ORW-CFM-W2, all chosen prompts', 'right', values_of(ends($ours, 'judge_right')), '-', '');
    push @rows, still_images('C9', 'ORW-CFM-W2, all chosen prompts', $ours, image_rules());
    for my $p (prompts($about)) {
        my ($start, $end) = map { interval(@$_)->{mean} } base($runs, "right_$p"), values_of(ends($ours, "right_$p"));
        push @rows, row('C9', 'share judged right', "ORW-CFM-W2: " . ($about->{"prompt.$p"} // "prompt $p"), undef,
            values_of(ends($ours, "right_$p")), '-', defined $start ? sprintf('base model %.2f', $start) : '') if defined $end;
    }
    for my $method (all_settings($runs)) {
        for my $a (sort { $a <=> $b } keys %{ $runs->{$method} }) {
            push @rows, row('C9', 'share judged right', setting($runs, $method, $a), undef, values_of(ends($runs->{$method}{$a}, 'judge_right')), '-', '');
        }
    }
    return (@rows, whole('C9', @rows));
}

sub prompts {
    my $count = number($_[0]->{'prompts.count'}) // 0;
    return 0 .. ($count < $MOST_PROMPTS ? $count : $MOST_PROMPTS) - 1;
}

# C13: the same of prompts that bind a colour to each of several cubes, where there are any.
sub attributes {
    my ($ours, $about) = @_;
    my @prompts = prompts($about);
    my @cubes = grep { ($about->{"prompt.$_"} // '') =~ /\bcube\b/ } @prompts;
    my (@end, @gain);
    for my $seed (sort { $a <=> $b } keys %{ $ours || {} }) {
        my ($after, $before) = map { my $at = $_; interval(map { $at->({ $seed => $ours->{$seed} }, "right_$_")->{$seed} } @cubes) } \&ends, \&starts;
        next unless @cubes && $after->{n} == @cubes && $before->{n} == @cubes;
        push @end, $after->{mean};
        push @gain, $after->{mean} - $before->{mean};
    }
    my @rows = @cubes ? (
        row('C13', 'share judged right, gained over the base', 'ORW-CFM-W2, coloured cubes', 'right', \@gain,
            doubted(mended(\@gain, \@end), doubts($ours))),
        row('C13', 'share judged right at the end', 'ORW-CFM-W2, coloured cubes', 'right', \@end, '-', ''),
        still_images('C13', 'ORW-CFM-W2', $ours, image_rules())) : ();
    my $whole = whole('C13', @rows);
    ($whole->{n}, $whole->{reason}) = (0, 'none of the ' . @prompts . ' prompts of these runs names coloured cubes') unless @cubes;
    return (@rows, $whole);
}

# C10: under each reward the share judged right rises.
sub rewards {
    my ($runs, $main, $alpha) = @_;
    my (@rows, @absent);
    for my $reward (@REWARDS) {
        my ($method) = $reward eq $main ? 'orw' : having($runs, 'orw', reward => $reward);
        my $of = $method && $runs->{$method}{$alpha};
        push @absent, $reward unless $of;
        my ($gain, $end) = (gain($of, 'judge_right'), values_of(ends($of, 'judge_right')));
        push @rows, row('C10', 'share judged right, gained over the base', "reward: $reward, alpha=$alpha", 'rises', $gain,
            doubted(mended($gain, $end), doubts($of)));
        push @rows, still_images('C10', "reward: $reward, alpha=$alpha", $of, image_rules());
        push @rows, row('C10', 'the reward itself, gained', "reward: $reward, alpha=$alpha", 'rises', gain($of, $reward), '-', '') if $of;
    }
    return (@rows, unless_absent(whole('C10', @rows), @absent));
}

# ---------------------------------------------------------------- beside the claims

sub checks {
    my ($runs, $alpha, $data, $main) = @_;
    my $judge = read_table("$data/judge/evaluation.tsv");
    my @checks = map { bound($judge, @$_) } ([ accuracy => 1, $JUDGE_RIGHT, 'judge: share of clean scenes read right' ],
        [ junk_accepted => -1, $JUDGE_ACCEPTS, 'judge: share of junk taken for a scene' ]);
    push @checks, others($runs, $data);
    for my $method (grep { $runs->{$_} } @METHODS) {
        for my $a (sort { $a <=> $b } keys %{ $runs->{$method} }) {
            my ($reward, $right) = map { interval(@{ gain($runs->{$method}{$a}, $_) })->{mean} } $main, 'judge_right';
            next unless defined $reward && defined $right;
            push @checks, check("share judged right, gained at the end, " . setting($runs, $method, $a), gain($runs->{$method}{$a}, 'judge_right'),
                $reward > 0 && $right < 0 ? 'over-optimised' : '-', sprintf('%s rose by %.3f', $main, $reward));
        }
    }
    return @checks;
}

sub bound {
    my ($table, $name, $sign, $bound, $what) = @_;
    my $value = last_of($table, $name);
    return check($what, [ grep { defined } $value ], !defined $value ? 'unknown' : $sign * ($value - $bound) >= 0 ? 'holds' : 'fails',
        sprintf '%s %g', $sign > 0 ? 'at least' : 'at most', $bound);
}

# Prompts that were not fine-tuned on: a loss on seen ones is forgetting, a gain on held-out ones generalisation.
sub others {
    my ($runs, $data) = @_;
    my $base = read_table("$data/others/base.tsv") or return;
    my @checks;
    for my $method (all_settings($runs)) {
        for my $a (sort { $a <=> $b } keys %{ $runs->{$method} }) {
            for my $pair ([ judge_right_seen => 'seen' ], [ judge_right_held_out => 'held out' ]) {
                my $start = last_of($base, $pair->[0]);
                my @gain = map { defined $_ && defined $start ? $_ - $start : () }
                    map { last_of(read_table("$data/others/$_->{run}.tsv"), $pair->[0]) } values %{ $runs->{$method}{$a} };
                push @checks, check("other prompts, $pair->[1]: share judged right, gained, " . setting($runs, $method, $a), \@gain, '-',
                    sprintf 'base model %.2f', $start) if @gain;
            }
        }
    }
    return @checks;
}

1;
