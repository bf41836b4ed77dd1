package Repro::Words;

# Numbers and settings as a reader sees them.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(max min uniq);
use Repro::Controls qw(is_control);
use Repro::Rows qw(has_arrays has_rows);
use Repro::Runs qw(uses_paper_loss);
use Repro::Table qw(number);
our @EXPORT_OK = qw(alpha_words check_words figure_labels floor short with_interval grouped labels_of model_of data_set_of for_rows for_drawn for_data has_drawn_data percent runs_of verdict_words hacking_words without_digest);

sub floor { my ($x) = @_; return int($x) - ($x < int $x) }
sub decimals { my ($x, $digits) = @_; return $x ? max(0, $digits - 1 - floor(log(abs $x) / log 10 + 1e-9)) : 0 }
sub fixed { my ($x, $places) = @_; return sprintf('%.*f', $places, $x) =~ s/\A-(?=[0.]*\z)//r =~ s/\A-/−/r }

# Three digits, or two of a share that is not near 1.
sub short {
    my ($x) = @_;
    return defined $x ? fixed($x, $x == int $x ? 0 : min(4, decimals($x, abs $x < 0.98 ? 2 : 3))) : '–';
}

# "0.998 ± 0.001": to the first digit of the interval's half width, or the second where that is a 1.
sub with_interval {
    my ($found) = @_;
    return short($found->{mean}) unless $found->{half};
    my $places = min(decimals($found->{half}, sprintf('%e', $found->{half}) =~ /\A1/ ? 2 : 1), max(3, decimals($found->{mean}, 2)), 5);
    return fixed($found->{mean}, $places) . ' ± ' . fixed($found->{half}, $places);
}

# A share as "97 ± 3%", or without its interval as "97%".
sub percent {
    my ($mean, $half) = @_;
    return ($half ? with_interval({ mean => 100 * $mean, half => 100 * $half }) : fixed(100 * $mean, abs $mean < 0.01 || $mean > 0.99 && $mean < 1 ? 1 : 0)) . '%';
}

sub grouped { my ($count) = @_; return scalar reverse(reverse(sprintf '%.0f', $count) =~ s/(\d{3})(?=\d)/$1,/gr) }

# Words about images, where the samples are rows of a table.
sub for_rows {
    return $_[0] =~ s/\b(?:the pixels across samples|the judge's features)\b/the standardised columns/r =~ s/\breal images\b/test rows/r;
}

# The data set `drawn` has no real images: words about them, for these runs.
sub has_drawn_data { return scalar grep { ($_->{about}{'data.train'} // '') =~ /\Acifar10-drawn/ } @_ }
sub for_drawn { my ($words, @runs) = @_; return has_drawn_data(@runs) ? $words =~ s/\breal images\b/samples of ddpm-cifar10/gr : $words }

sub for_data {
    my ($words, $run) = @_;
    return has_rows($run) ? for_rows($words) : has_arrays($run) ? $words =~ s/\bthe pixels\b/the values/r : for_drawn($words, $run);
}

# Of a row of verdicts.tsv. Measurements can agree with a theorem, but do not reproduce its proof.
sub verdict_words { my ($row) = @_; return $row->{experiment} eq 'theory' && $row->{verdict} eq 'reproduced' ? 'consistent with closed forms' : $row->{verdict} }
sub hacking_words { my ($row) = @_; return join('; ', grep { length && $_ ne '-' } @$row{qw(hacking collapse)}) || '–' }

sub runs_of { my ($check) = @_; return join ' against ', grep { length } @$check{qw(runs against)} }

sub data_set_of {
    my ($run) = @_;
    my $name = $run->{about}{'data.train'} // return $run->{name} ? 'no data set' : 'closed form';
    return $name =~ /\A(.+?) sha256 / ? $1 : $name =~ s/ .*//sr;
}

# `orw export` leaves only the name of a path or a command, with the digest of the whole.
sub without_digest { my ($value) = @_; return $value =~ s/ \[[0-9a-f]{16}\]\z//r }

sub model_of {
    my ($setting) = @_;
    my $name = $setting->{first}{config}{'base.init'} // '';
    return $name !~ /\A(?:|none)\z/ ? without_digest($name) : $setting->{first}{name} ? 'a model trained here' : 'small MLPs';
}

my %WORDS = ('weight.tau' => 'τ = {}', 'even_digit.score' => '{} reward', 'weight.normalise' => 'weights: {}', 'finetune.rate' => 'learning rate {}',
    'behaviour.refresh' => 'refresh every {}', 'tilt.beta' => 'β = {}', reward => '{}', 'base.init' => '{}', 'reward.text' => '{}',
    'weight.normalise=none' => 'raw weights', 'weight.normalise=mean' => 'weights of mean 1',
    'weight.control_variate' => 'control variate b = {}', 'weight.control_variate=0' => "the paper's loss");

# Best-of-N has no weights, RAFT and ReFT have no τ, an adaptive τ ignores the key, and neither τ nor the reward's own keys affect a control.
# Without the control variate, not every loss is the paper's.
sub affects {
    my ($key, $run) = @_;
    return $key !~ /\Aweight\./ if $run->{method} eq 'best_of_n';
    return $run->{method} =~ /\A(?:orw|offline)\z/ && uses_paper_loss({ first => $run }) if $key eq 'weight.control_variate' && !number($run->{config}{$key});
    return 0 if $key eq 'weight.tau' && number($run->{config}{'weight.target_ess'});
    return $key ne 'weight.tau' if $run->{method} =~ /\Ar[ae]ft\z/;
    return !is_control($run) || $key ne 'weight.tau' && index($key, ($run->{config}{reward} // '') . '.') != 0;
}

sub alpha_words { my ($run) = @_; return $run->{constraint} ? 'α that keeps ' . join ' of ', reverse split /=/, $run->{constraint} : "α = $run->{alpha}" }

# As in src/loop/adapt.c: where equal weights would leave the control variate no gradient, a control gives adaptive weights to random samples.
sub control_words {
    my ($config) = $_[0]{config};
    my $is_random = number($config->{'weight.target_ess'}) && (number($config->{'weight.control_variate'}) // 0) >= 1
        && ($config->{'weight.control_limit'} // '') ne 'local';
    return $is_random && $_[0]{method} ne 'control' ? 'random reward' : 'no reward';
}

# A label for each of the settings that stand in one figure: what tells them apart.
sub labels_of {
    my @settings = @_;
    my @runs = map { $_->{first} } @settings;
    my $value = sub { my ($run, $key) = @_; my $text = $run->{config}{$key} // $run->{about}{"run.$key"} // ''; number($text) // $text };
    my @keys = uniq sort map { /\Arun\.(\w+\.\w+|adapters)\z/ ? $1 : () } map { keys %{ $_->{about} } } @runs;
    @keys = grep { my $key = $_; uniq(map { $value->($_, $key) } grep { affects($key, $_) } @runs) > 1 } uniq 'reward', 'weight.control_variate', @keys;
    my $rivals = grep { $_->{method} !~ /\A(?:orw|offline|control)\z/ } @runs;
    my $alphas = uniq(map { alpha_words($_) } @runs) > 1 || !@keys;
    my $label = sub {
        my ($run, @keys) = @_;
        my @told = grep { my ($owner) = /\A(\w+)\./; !$owner || $owner eq $run->{method} || !grep { $_->{method} eq $owner } @runs } @keys;
        my @words = map { my $text = $value->($run, $_); ($WORDS{"$_=$text"} // $WORDS{$_} // "$_ = {}") =~ s/\{\}/$text/r } grep { affects($_, $run) } @told;
        my $plain = $run->{method} =~ /\A(?:orw|control)\z/ && (!$rivals || is_control($run));
        my $alpha = number($run->{config}{'finetune.target_distance'}) ? "adaptive α from $run->{alpha}" : alpha_words($run);
        return join ', ', 'best-of-N', @words if $run->{method} eq 'best_of_n';
        return join ', ', $plain ? () : $run->{method}, is_control($run) ? control_words($run) : (), $alphas ? $alpha : (), @words;
    };
    # Many keys may come with one change, as with another model: the last ones go while labels stay distinct. One stays, unless it only
    # concerns the evaluation.
    @keys = sort { !$WORDS{$a} <=> !$WORDS{$b} || $a cmp $b } @keys;
    my @spare = grep { !$WORDS{$_} } reverse @keys;
    for my $key (@spare) {
        my @fewer = grep { $_ ne $key } @keys;
        @keys = @fewer if (@fewer || $alphas && $key =~ /\Aevaluate\./) && uniq(map { $label->($_, @fewer) } @runs) == @runs;
    }
    return map { $label->($_, @keys) } @runs;
}

# The same, with the methods' names as papers write them.
sub figure_labels {
    my @settings = @_;
    my %name = (orw => 'ORW', raft => 'RAFT', reft => 'ReFT');
    return map { s/\A(orw|raft|reft)\b/$name{$1}/r } labels_of(@settings);
}

# What a check measures, and of which settings.
sub check_words {
    my ($results, $check) = @_;
    my $words = for_data(($results->{quantities}{ $check->{quantity} } // {})->{words} // $check->{quantity}, $check->{settings}[0]{first});
    my %value = (end => '', base => "the base model's ", relative => 'ratio to the base model in ', kept => 'share of the gain kept in ',
        at_equal_reward => 'difference at equal reward in ');
    return ($value{ $check->{value} } // "$check->{value} in ") . "$words, " . join ' against ', labels_of(@{ $check->{settings} });
}

1;
