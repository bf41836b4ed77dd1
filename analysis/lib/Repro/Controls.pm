package Repro::Controls;

# The control of a setting is the same fine-tuning without a reward. What it gains is the effect of training on one's own samples.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(all first uniq);
use Repro::Measure qw(values_of);
use Repro::Statistics qw(interval);
use Repro::Table qw(number);
our @EXPORT_OK = qw(is_control is_added_control control_of with_controls gains_against_controls);

use constant LARGE_SHARE => 0.25; # of a change: a control that reaches more is pointed out

# The method whose runs at τ = 0 are the control of a method's runs, as in src/program/controls.c.
sub control_method { my ($run) = @_; return $run->{method} =~ /\A(?:offline|trajectory)\z/ ? $run->{method} : 'orw' }

sub is_control {
    my ($run) = @_;
    return $run->{method} eq 'control' || $run->{method} eq control_method($run) && (number($run->{config}{'weight.tau'}) // 1) == 0;
}

# Whether --control has added a setting. Claims about all settings do not mean it.
sub is_added_control { my ($setting) = @_; return $setting->{group} eq 'no-reward' && is_control($setting->{first}) }

# Runs of one experiment agree in all keys that no group sets. The method `control` never has the control variate.
# The control of a fixed τ may have a target for the effective sample size, which gives it a random reward.
sub differ_in_reward_only {
    my ($run, $control) = @_;
    return 0 if $run->{alpha} != $control->{alpha} || control_method($run) ne control_method($control);
    return 0 if $control->{method} eq 'control' && number($run->{config}{'weight.control_variate'});
    my @keys = map { /\Arun\.(\w+\.\w+)\z/ } map { keys %{ $_->{about} } } $run, $control;
    @keys = grep { $_ ne 'weight.target_ess' } @keys unless number($run->{config}{'weight.target_ess'});
    return all { ($run->{config}{$_} // '') eq ($control->{config}{$_} // '') } grep { !/\A(?:weight\.tau\z|\Q$run->{method}\E\.)/ } 'reward', 'run.adapters', 'weight.control_variate', @keys;
}

# Nothing where the experiment has none.
sub control_of {
    my ($experiment, $setting) = @_;
    return if is_control($setting->{first}) || $setting->{first}{method} eq 'best_of_n';
    return (first { is_control($_->{first}) && differ_in_reward_only($setting->{first}, $_->{first}) } @{ $experiment->{settings} }) // ();
}

sub with_controls {
    my ($experiment, @settings) = @_;
    return uniq @settings, map { control_of($experiment, $_) } @settings;
}

# For each setting that has a control, over the seeds at which both have a reward: { setting, gain, control, net }, intervals of the gain in
# mean reward; share, the control's part of a positive gain; and confounded, where that is over a quarter.
sub gains_against_controls {
    my ($experiment) = @_;
    my @found;
    for my $setting (@{ $experiment->{settings} }) {
        my $control = control_of($experiment, $setting) or next;
        my @with = values_of('gain', 'reward_mean', $setting, $control);
        my @without = values_of('gain', 'reward_mean', $control, $setting);
        my @seeds = grep { defined $with[$_] && defined $without[$_] } 0 .. $#with or next;
        my %row = (setting => $setting, gain => interval(@with[@seeds]), control => interval(@without[@seeds]), net => interval(map { $with[$_] - $without[$_] } @seeds));
        $row{share} = $row{control}{mean} / $row{gain}{mean} if $row{gain}{mean} > 0;
        push @found, { %row, confounded => ($row{share} // 0) > LARGE_SHARE };
    }
    return @found;
}

1;
