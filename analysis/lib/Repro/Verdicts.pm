package Repro::Verdicts;

# Step 3, second half: from checks to one verdict per claim and model, by version 5 of the rules (analysis/rules.md).

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first max min uniq);
use Repro::Controls qw(is_control);
use Repro::Measure qw(values_of);
use Repro::Table qw(number);
use Repro::Words qw(alpha_words for_drawn grouped labels_of model_of percent short with_interval);
our @EXPORT_OK = qw(verdicts best_case changes_of worst);

# Is the value one of those listed? A list has words, numbers, and ranges as 0..1.
sub is_allowed {
    my ($value, $list) = @_;
    my $x = number($value);
    return 1 if $value eq $list;
    return scalar grep { $_ eq $value || defined $x && /\A([-\d.e]+?)(?:\.\.([-\d.e]+))?\z/ && $x >= $1 && $x <= ($2 // $1) } split ' ', $list;
}

# In words, where the settings differ from what the paper states (rows of analysis/paper/settings.tsv). A control's τ = 0 is no change.
sub changes_of {
    my ($stated, @settings) = @_;
    my @changes;
    for my $row (@$stated) {
        my @runs = grep { $row->{key} !~ /\Aweight\./ || $_->{method} =~ /\A(?:orw|offline)\z/ } map { $_->{first} } @settings;
        @runs = grep { !is_control($_) } @runs if $row->{key} eq 'weight.tau';
        my @values = map { $row->{key} eq 'alpha' ? $_->{alpha} : $_->{config}{ $row->{key} } // $row->{preset} } @runs;
        my @other = uniq map { number($_) // $_ } grep { !is_allowed($_, $row->{stated}) } @values;
        push @changes, $row->{otherwise} =~ s/\{\}/join ', ', @other/er if @other;
    }
    return @changes;
}

sub worst {
    my @checks = @_;
    my %seen = map { $_->{outcome} => 1 } @checks;
    return $seen{fails} ? 'fails' : $seen{unclear} || $seen{'not tested'} || $seen{'not run'} ? 'open' : 'holds';
}

# The text of the rows' column `shown`: {} is the mean with its interval, {mean} the mean alone, {%} and {mean%} the same in percent; equal numbers stand once.
sub shown {
    my @checks = @_;
    my (@rows, %of);
    for my $check (grep { $_->{shown} ne '' } @checks) {
        push @rows, $check unless $of{ $check->{_line} };
        push @{ $of{ $check->{_line} } }, $check;
    }
    my $fill = sub {
        my ($row, $alone, $in_percent) = @_;
        my @numbers = map { $in_percent ? percent($_->{mean}, $alone ? 0 : $_->{half}) : $alone ? short($_->{mean}) : with_interval($_) } @{ $of{ $row->{_line} } };
        return uniq(@numbers) == 1 ? $numbers[0] : join ', ', @numbers;
    };
    return join(' ', map { my $row = $_; $row->{shown} =~ s/\{(mean)?(%)?\}/$fill->($row, $1, $2)/ger } @rows) =~ s/ ([,;])/$1/gr;
}

sub fewest_seeds { my @settings = @_; return min(map { scalar keys %{ $_->{by_seed} } } @settings) }

sub budget {
    my @settings = @_;
    my @last = map { $_->{first}{rows}[-1] } @settings;
    my ($updates, $samples) = map { my $column = $_; max(map { number($_->{$column}) // 0 } @last) } qw(update samples_scored);
    my $seeds = fewest_seeds(@settings);
    return join ', ', model_of($settings[0]), $updates ? (grouped($updates) . ' updates', grouped($samples) . ' samples') : (), "$seeds seed" . ($seeds == 1 ? '' : 's');
}

# A setting's α, and what tells it apart from the others that have this α.
sub named_among {
    my ($setting, @all) = @_;
    my $alpha = alpha_words($setting->{first});
    my @others = grep { $_ != $setting && alpha_words($_->{first}) eq $alpha } @all;
    my @words = @others ? grep { $_ ne $alpha } split /, /, (labels_of($setting, @others))[0] : ();
    return $alpha . (@words ? ' (' . join(', ', @words) . ')' : '');
}

# A judge can confirm every sample of a model that draws only one. So the seeds whose variance has halved are named, by the threshold of the
# run's own warning. The variance within a prompt counts too. This decides nothing.
sub collapse {
    my @settings = uniq @_;
    my @found;
    for my $setting (@settings) {
        my @kept = values_of('relative', 'pairwise_variance', $setting);
        my @within = values_of('relative', 'prompt_variance', $setting);
        my $halved = grep { grep { defined && $_ < 0.5 } $kept[$_], $within[$_] } 0 .. $#kept;
        push @found, "$halved of " . @kept . ' seeds at ' . named_among($setting, @settings) if $halved;
    }
    return @found ? 'mode collapse in ' . join(' and ', @found) : '';
}

# A case is one attempt at a claim: the checks with the same word in the column `case`. It counts once all that the claim needs was run.
sub judge_case {
    my ($stated, @checks) = @_;
    my %by = map { my $role = $_; $role => [ grep { $_->{role} eq $role } @checks ] } qw(claim judge drift note);
    return if !@{ $by{claim} } || grep { !$_->{n} } @{ $by{claim} };
    my @settings = map { @{ $_->{settings} } } @{ $by{claim} };
    my @changes = changes_of($stated, map { @{ $_->{sweep} // [$_] } } @settings);
    my ($claim, $judge) = map { worst(@$_) } @by{qw(claim judge)};
    my $verdict = $claim eq 'fails' || $judge eq 'fails' ? 'not reproduced' : $claim eq 'open' || $judge eq 'open' ? 'inconclusive'
        : @changes ? 'reproduced with changes' : 'reproduced';
    my @drifts = grep { $_->{n} } @{ $by{drift} };
    return {
        case => $checks[0]{case}, verdict => $verdict, changes => join(', ', @changes), here => shown(@{ $by{claim} }), checks => \@checks,
        hacking => !@{ $by{judge} } ? '-' : { holds => 'no', open => 'undecided', fails => 'possible' }->{$judge},
        collapse => collapse(map { $_->{settings}[0] // () } @{ $by{judge} }), drift => for_drawn(shown(@drifts), $settings[0]{first}),
        note => shown(@{ $by{note} }), model => model_of($settings[0]), budget => budget(@settings), seeds => fewest_seeds(@settings),
        n => min(map { $_->{n} } @{ $by{claim} }), first => $settings[0]{first} };
}

# In the table's order: the first that is reproduced, else the first that is inconclusive, else the first.
sub best_case {
    my @cases = @_;
    return (first { $_->{verdict} =~ /\Areproduced/ } @cases) // (first { $_->{verdict} eq 'inconclusive' } @cases) // $cases[0];
}

# Of one model's cases. What the paper's own settings gave stands beside a verdict that rests on changes.
sub decide {
    my @cases = @_;
    my $chosen = best_case(@cases);
    my $stated = first { $_->{changes} eq '' } @cases;
    my $beside = $chosen->{changes} eq '' ? '' : $stated ? "at the stated settings $stated->{verdict}: $stated->{here}" : $chosen->{note} || 'the stated settings were not run';
    return { %$chosen, beside => $beside, cases => \@cases };
}

# verdicts(CLAIM, STATED, CHECK...): one per model that the claim was run on, from the evaluated checks of an experiment.
sub verdicts {
    my ($claim, $stated, @all) = @_;
    my @checks = grep { my $check = $_; grep { $_ eq $claim } @{ $check->{claims} } } @all;
    my @cases = map { my $case = $_; judge_case($stated, grep { $_->{case} eq $case } @checks) } uniq map { $_->{case} } @checks;
    return map { my $model = $_; +{ %{ decide(grep { $_->{model} eq $model } @cases) }, claim => $claim } } uniq map { $_->{model} } @cases;
}

1;
