package Repro::Checks;

# Step 3, first half: the engine that evaluates a table of checks. analysis/README.md describes the columns.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(uniq);
use Repro::Controls qw(is_added_control);
use Repro::Measure qw(is_named is_value missing_column takes_two values_of);
use Repro::Runs qw(parse_selector select_settings uses_paper_loss);
use Repro::Statistics qw(interval);
use Repro::Table qw(number read_with_defaults refuse);
use Repro::Tradeoff qw(constrained parse_constraint sweeps_of);
our @EXPORT_OK = qw(read_checks evaluate evaluate_row none_fits own_checks);

use constant LEAST_SEEDS => 3;

sub check_row {
    my ($row, $known) = @_;
    my $expect = sub { my ($column, $good, $what) = @_; refuse($row, "$column: found '$row->{$column}', expected $what") unless $good };
    $expect->('claim', scalar(@{ $row->{claims} }) && ($row->{own} || !grep { !$known->{claims}{$_} } @{ $row->{claims} }),
        'claims of analysis/paper/claims.tsv, or a name of your own that is not C and a number');
    $expect->('case', $row->{case} ne '', 'a name');
    $expect->('role', scalar($row->{role} =~ /\A(?:claim|judge|drift|note)\z/), 'claim, judge, drift or note');
    return if $row->{role} eq 'note';
    $expect->('quantity', is_named($row->{quantity}) || !$known->{columns} || $known->{columns}{ $row->{quantity} }, 'a column of the evaluations, or a line of analysis/quantities.tsv');
    $expect->('value', is_value($row->{value}), 'base, end, gain, relative, difference, ratio, kept, lead or at_equal_reward');
    for my $column ('runs', takes_two($row->{value}) ? 'against' : ()) {
        my @selectors = split ' ', $row->{$column};
        $expect->($column, @selectors == 1 || @selectors && $column eq 'runs', 'GROUP:ALPHA');
        for (@selectors) {
            my ($group, $alpha, @conditions) = parse_selector($_);
            $expect->($column, !grep({ !/\A[\w.]+=./ } @conditions), 'GROUP/KEY=VALUE:ALPHA');
            $expect->($column, defined number($alpha // 0) || scalar parse_constraint($alpha), 'GROUP:ALPHA, with a number, or GROUP:COLUMN=SHARE%, with a share above 0 and up to 100');
            $expect->($column, !parse_constraint($alpha), "one α with the value $row->{value}") if $row->{value} =~ /\A(?:lead|at_equal_reward)\z/;
            refuse($row, "$column: found the group '$group', expected one that a profile of the experiment or a run has") if $known->{groups} && !$known->{groups}{$group};
        }
    }
    $expect->('against', $row->{against} eq '', "nothing with the value $row->{value}") unless takes_two($row->{value});
    $expect->('test', scalar($row->{test} =~ /\A(?:above|below|)\z/), 'above, below or nothing');
    $expect->('bound', $row->{test} eq '' ? $row->{bound} eq '' : defined number($row->{bound}), $row->{test} eq '' ? 'a test with it' : 'a number');
    return;
}

# read_checks(PATH, { claims, columns, groups }): its rows. The three are sets of the names that a row may use; the last two are optional.
# Each row gets { claims, own }: a cell like "C2 C12" lists claims of the paper, and any other text names one claim of the user's own.
sub read_checks {
    my ($path, $known) = @_;
    my @rows = read_with_defaults($path, [qw(claim quantity value runs test bound)], case => 'main', role => 'claim', map { $_ => '' } qw(against paper shown));
    for my $row (@rows) {
        $row->{own} = $row->{claim} !~ /\A(?:C[0-9]+[\s,;]*)*\z/i;
        $row->{claims} = [ $row->{own} ? $row->{claim} : split ' ', $row->{claim} ];
        check_row($row, $known);
    }
    return @rows;
}

# The whole interval decides. One that contains the bound, or lies on it, leaves the check open.
sub outcome {
    my ($found, $test, $bound) = @_;
    return 'not run' unless $found->{n};
    return '-' if $test eq '';
    return 'not tested' if $found->{n} < LEAST_SEEDS;
    return 'unclear' if $found->{n} < $found->{seeds};
    my ($near, $far) = $test eq 'above' ? ($found->{low} - $bound, $found->{high} - $bound) : ($bound - $found->{high}, $bound - $found->{low});
    return $near > 0 ? 'holds' : $far > 0 ? 'unclear' : 'fails';
}

sub lacking_columns {
    my ($row, $setting) = @_;
    my ($kept) = parse_constraint($setting->{first}{constraint});
    return map { missing_column($_, $setting) } $row->{quantity}, $kept // ();
}

# The row with { n, mean, low, high, outcome, settings }, for a setting and the one that it may be held against. Where there is no number,
# { problem } says why.
sub evaluate {
    my ($row, @settings) = @_;
    my @alphas = uniq map { join ', ', reverse map { $_->{alpha} } @{ $_->{sweep} } } grep { $_->{sweep} } @settings;
    return not_run($row, problem => "found α = $alphas[0] against α = $alphas[1], expected the same in both groups") if @alphas > 1;
    my @values = values_of(@$row{qw(value quantity)}, @settings);
    my $found = { %{ interval(@values) }, seeds => scalar @values };
    my ($missing) = map { lacking_columns($row, $_) } @settings;
    $found->{problem} = $missing // (@values ? "no run has a number for $row->{quantity}" : 'the two settings have no seed in common') unless $found->{n};
    return { %$row, %$found, settings => \@settings, outcome => outcome($found, @$row{qw(test bound)}) };
}

sub not_run { my ($row, %why) = @_; return { %$row, %why, n => 0, seeds => 0, settings => [], outcome => 'not run' } }

sub selected {
    my ($experiment, $selector) = @_;
    my ($path, $alpha) = split /:/, $selector, 2;
    return select_settings($experiment, $selector) unless parse_constraint($alpha);
    return map { constrained($_, $alpha) } sweeps_of(select_settings($experiment, $path));
}

# The paper's claims are judged on the paper's loss alone.
sub settings_for {
    my ($experiment, $row, $selector) = @_;
    return grep { $row->{own} || uses_paper_loss($_) } selected($experiment, $selector);
}

sub none_fits {
    my ($experiment, @selectors) = @_;
    my @there = uniq map { "$_->{group}:$_->{alpha}" } @{ $experiment->{settings} };
    return 'no complete run fits ' . join(' or ', @selectors) . (@there ? ', expected one of ' . join ', ', @there : '');
}

sub why_no_setting {
    my ($experiment, $selector) = @_;
    return (problem => "the runs of $selector use the control variate or relabelling, so they decide no claim of the paper") if selected($experiment, $selector);
    return (problem => none_fits($experiment, $selector), unmatched => $selector);
}

# The settings that one is held against: those that differ from it in alpha alone, or else all.
sub partners {
    my ($setting, @against) = @_;
    my @alike = grep { $_->{name} eq $setting->{name} && $_ != $setting } @against;
    return @alike ? @alike : @against;
}

sub selector_of { my ($setting) = @_; return "$setting->{group}:" . ($setting->{first}{constraint} // $setting->{alpha}) . " ($setting->{name})" }

# Of a row with one selector in `runs`.
sub evaluate_selector {
    my ($experiment, $row, $each) = @_;
    my @columns = grep { length $row->{$_} } qw(runs against);
    my %fit = map { $_ => [ settings_for($experiment, $row, $row->{$_}) ] } @columns;
    for my $column (@columns) {
        my ($selector, $count) = ($row->{$column}, scalar @{ $fit{$column} });
        return not_run($row, why_no_setting($experiment, $selector)) unless $count;
        return not_run($row, problem => "$selector fits $count settings, expected one", ambiguous => 1) if $count > 1 && !$each;
    }
    my @results;
    for my $setting (@{ $fit{runs} }) {
        for my $partner ($fit{against} ? partners($setting, @{ $fit{against} }) : undef) {
            my %chosen = (runs => $setting, against => $partner);
            my %labels = map { $_ => selector_of($chosen{$_}) } grep { @{ $fit{$_} } > 1 } @columns;
            push @results, evaluate({ %$row, %labels }, @chosen{@columns});
        }
    }
    return @results;
}

# evaluate_row(EXPERIMENT, ROW, EACH): at least one result for each selector in the row's `runs`. A selector may fit several settings, as after
# a sweep over another key: with EACH all are evaluated, without it none.
sub evaluate_row {
    my ($experiment, $row, $each) = @_;
    return { %$row, n => 0, outcome => '-', settings => [] } if $row->{role} eq 'note';
    my @runs = split ' ', $row->{runs};
    my @paper = split ' ', $row->{paper};
    @paper = ($row->{paper}) x @runs if @paper != @runs;
    return map { evaluate_selector($experiment, { %$row, runs => $runs[$_], paper => $paper[$_] }, $each) } 0 .. $#runs;
}

# experiment.claims, "reward_mean rises, blank below 0.1", as checks of every setting.
sub own_checks {
    my ($experiment, $claims) = @_;
    my @results;
    for my $claim (split /\s*,\s*/, $claims) {
        my ($column, $verb, $bound) = $claim =~ /\A\s*(\w+)\s+(rises|falls|above|below)\s*(\S*)\s*\z/ or next;
        my $row = { claim => 'own', words => $claim, quantity => $column, value => length $bound ? 'end' : 'gain', bound => number($bound) // 0,
            test => $verb =~ /rises|above/ ? 'above' : 'below' };
        push @results, map { evaluate($row, $_) } grep { !is_added_control($_) } @{ $experiment->{settings} };
    }
    $_->{outcome} = missing_column($_->{quantity}, @{ $_->{settings} }) ? 'no such column' : 'not tested' for grep { !$_->{n} } @results;
    return @results;
}

1;
