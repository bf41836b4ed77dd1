package Repro::Summary;

# What the report and the terminal say first: the answers, sentences on their controls and open checks, and a number for each experiment
# that has too few seeds for any verdict.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first max uniq);
use Repro::Checks ();
use Repro::Controls qw(control_of is_control);
use Repro::Findings qw(findings_of summary_of);
use Repro::Measure qw(values_of);
use Repro::Statistics qw(interval);
use Repro::Table qw(read_table);
use Repro::Words qw(check_words for_data labels_of percent short with_interval);
our @EXPORT_OK = qw(has_enough_seeds control_sentence open_sentence short_look summary_lines);

sub seeds_of { my ($setting) = @_; return scalar keys %{ $setting->{by_seed} } }
sub has_enough_seeds { my ($verdict) = @_; return $verdict->{seeds} >= Repro::Checks::LEAST_SEEDS }
sub measured { my @arguments = @_; return interval(values_of(@arguments)) }

sub change_of {
    my ($results, $quantity, $setting) = @_;
    my $known = $results->{quantities}{$quantity};
    return sprintf '%s goes from %s to %s', for_data($known ? $known->{words} =~ s/, (kB)\z/ in $1/r : $quantity, $setting->{first}),
        short(measured('base', $quantity, $setting)->{mean}), with_interval(measured('end', $quantity, $setting));
}

# What the control does to the first quantity that the verdict shows in a role, claim or drift; nothing without a control.
# Cases that differ in their reward share one, unless the quantity is that reward.
sub control_sentence {
    my ($results, $verdict, $role) = @_;
    my $experiment = first { $_->{name} eq $verdict->{experiment} } @{ $results->{experiments} };
    my @shown = grep { $_->{role} eq $role && $_->{shown} ne '' && $_->{n} } @{ $verdict->{checks} };
    return if !@shown || grep { is_control($_->{settings}[0]{first}) } @shown; # the verdict's own words name the control
    my ($quantity, $setting) = ($shown[0]{quantity}, $shown[0]{settings}[0]);
    return if $setting->{sweep}; # no single α, so no single control
    my @others = $quantity eq 'reward_mean' ? () : map { @{ $_->{settings} } } map { @{ $_->{checks} } } @{ $verdict->{cases} };
    my ($control) = map { control_of($experiment, $_) } $setting, grep { $_->{alpha} == $setting->{alpha} } @others or return;
    my ($with, $without) = map { measured('gain', $quantity, $_)->{mean} } $setting, $control;
    return unless defined $without;
    my $share = $with ? $without / $with : 0;
    return "Without a reward, at α = $control->{alpha}, " . change_of($results, $quantity, $control)
        . ($share > Repro::Controls::LARGE_SHARE ? ', so drift may explain ' . ($share < 1 ? percent($share) : 'all') . ' of the change.' : '.');
}

# A sentence on an experiment of the paper whose settings all have too few seeds; else nothing.
sub short_look {
    my ($results, $experiment) = @_;
    my $row = first { $_->{name} eq $experiment->{name} } read_table("$results->{home}/experiments.tsv", qw(name quantity));
    my @settings = @{ $experiment->{settings} };
    my $seeds = max(map { seeds_of($_) } @settings);
    return if !$row || !$row->{quantity} || !@settings || $seeds >= Repro::Checks::LEAST_SEEDS;
    my $at = (first { !is_control($settings[$_]{first}) } 0 .. $#settings) // 0;
    my $quantity = measured('end', $row->{quantity}, $settings[$at])->{n} ? $row->{quantity} : 'reward_mean';
    return sprintf 'With %s, %s. %s no verdict.', (labels_of(@settings))[$at], change_of($results, $quantity, $settings[$at]),
        $seeds == 1 ? 'One seed gives' : 'Two seeds give';
}

# How many checks leave a verdict inconclusive, and the first of them; else nothing.
sub open_sentence {
    my ($results, $verdict) = @_;
    my ($check, @others) = grep { $_->{outcome} eq 'unclear' && $_->{n} == $_->{seeds} } $verdict->{verdict} eq 'inconclusive' ? @{ $verdict->{checks} } : () or return;
    my $count = @others ? (@others + 1) . ' intervals contain their thresholds. One of them' : 'One interval contains its threshold';
    return sprintf '%s: %s, is %s, and should be %s %s.', $count, check_words($results, $check), with_interval($check), @$check{qw(test bound)};
}

sub letters { return length $_[0] =~ s/[\x80-\xbf]//gr }

# Models are named only where their answers differ.
sub answers_cell { my @groups = @_; return join '; ', map { $_->{word} . (@groups > 1 ? ' on ' . join ', ', @{ $_->{models} } : '') } @groups }

# The report's first table, in columns.
sub claims_lines {
    my ($results, @verdicts) = @_;
    my @findings = findings_of($results, @verdicts) or return;
    my %title = map { $_->{claim} => sprintf '%-3s %s', @$_{qw(claim title)} } @verdicts;
    my @rows = ([ 'claim', "at the paper's settings", 'at changed settings' ],
        map { my $claim = $_; [ $title{$claim}, map { answers_cell(summary_of($claim, $_, @findings)) } qw(stated changed) ] } uniq map { $_->{claim} } @verdicts);
    my @widths = map { my $c = $_; max(map { letters($_->[$c]) } @rows) } 0, 1;
    return map { my $row = $_; join '  ', (map { $row->[$_] . ' ' x ($widths[$_] - letters($row->[$_])) } 0, 1), $row->[2] } @rows;
}

sub own_lines {
    my ($results, $verdict) = @_;
    return ("$verdict->{title} ($verdict->{experiment}): $verdict->{verdict}" . (has_enough_seeds($verdict) ? '' : ' (too few seeds)'),
        map { "     $_" } $verdict->{here} ? ucfirst "$verdict->{here}." : (), $verdict->{hacking} eq 'possible' ? 'The judge rejects the samples.' : (),
            open_sentence($results, $verdict), control_sentence($results, $verdict, 'claim'));
}

sub summary_lines {
    my ($results) = @_;
    my @experiments = @{ $results->{experiments} };
    my %look = map { $_->{name} => scalar short_look($results, $_) } @experiments;
    return (claims_lines($results, grep { !$look{ $_->{experiment} } } @{ $results->{verdicts} }), (map { own_lines($results, $_) } map { @{ $_->{own_verdicts} } } @experiments),
        map { "A short look at $_: $look{$_}" } grep { $look{$_} } sort keys %look);
}

1;
