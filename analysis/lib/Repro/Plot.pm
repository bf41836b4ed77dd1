package Repro::Plot;

# The gnuplot commands of one plot, { x, y, series }, from its axes and its numbers.
#
# An axis:   { label, least, most } with what the quantity can be, or ''; `whole` numbers; `log`; or `knee`, above which it turns logarithmic.
# A series:  { file, rows, meaning, label }, with x and y in its first two columns, or a { level }. It may have the columns `dx` and `dy` with
#            half widths of intervals; a `band`; `interval`: bars or end; `marks`: some, all or end; `no_line`; `thin`; a `line_file` of its own.
#            Styles.pm adds { style }.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first max min);
use Repro::Words qw(floor);
our @EXPORT_OK = qw(axes_of plot_commands quoted line_of mark_of share_axes);

sub quoted { return "'" . ($_[0] =~ s/[\x00-\x1f\x7f]/ /gr =~ s/'/''/gr) . "'" }
sub decade { return 10**floor(log($_[0]) / log(10) + 1e-9) }

sub inside {
    my ($axis, $value) = @_;
    return min(max($value, length $axis->{least} ? $axis->{least} : $value), length $axis->{most} ? $axis->{most} : 9**9**9);
}

# What an axis has to show. An interval of a share may reach beyond what a share can be; the share cannot.
sub extent {
    my ($axis, $column, $half, @series) = @_;
    my @values;
    for my $one (@series) {
        push @values, $one->{level} if defined $one->{level} && $half eq 'dy';
        for my $row (grep { defined $_->[0] && defined $_->[1] } @{ $one->{rows} // [] }) {
            my $reach = $one->{$half} && ($one->{band} && $half eq 'dy' || $one->{interval} ne 'end' || $row == $one->{rows}[-1]) && $row->[ $one->{$half} - 1 ] || 0;
            push @values, $row->[$column], map { inside($axis, $row->[$column] + $_) } -$reach, $reach;
        }
    }
    @values = grep { $_ > 0 } @values if $axis->{log};
    return @values ? (min(@values), max(@values)) : (1, 1);
}

sub linear {
    my ($axis, $low, $high, $most_tics) = @_;
    # Where nothing moves but for rounding errors, an axis of a hundredth of the level.
    my $room = 0.005 * abs($low / 2 + $high / 2) || 0.5;
    ($low, $high) = ($low - $room, $high + $room) if $high - $low <= 1e-6 * abs $low;
    my $unit = decade(($high - $low) / $most_tics);
    my $step = max((first { ($high - $low) / $_ <= $most_tics } map { $_ * $unit } 1, 2, 5, 10), $axis->{whole} ? 1 : 0);
    my $largest = max(abs $low, abs $high);
    my $format = $step < 1e-5 || $largest >= 1e7 ? '%.7g' : '%.' . max(0, -floor(log($step) / log(10) + 1e-9)) . 'f';
    my $pad = 0.03 * ($high - $low);
    return (low => $low - $pad, high => $high + $pad, tics => sprintf("%.9g format '%s'", $step, $format),
        letters => max(1, map { length sprintf $format, $_ * $step } -floor(-$low / $step) .. floor($high / $step)));
}

sub listed { my @tics = map { sprintf '%g', $_ } @_; return (tics => '(' . join(', ', map { "'$_' $_" } @tics) . ')', letters => max(1, map { length } @tics)) }

sub decades {
    my ($low, $high) = @_;
    my @tics = map { my $power = decade($low) * 10**$_; map { $_ * $power } 1, $high / $low < 300 ? 3 : () } 0 .. floor(log($high / decade($low)) / log 10) + 1;
    return grep { $_ >= $low * 0.999 && $_ <= $high * 1.001 } @tics;
}

# The axis with its range and tics. Its label says so if it is not linear.
sub scaled {
    my ($axis, $most_tics, $low, $high) = @_;
    if (my $knee = $axis->{knee}) {
        return { %$axis, low => -0.2 * $knee, high => 1.2 * $high, listed(0, decades($knee, 1.1 * $high)), label => "$axis->{label}, log scale above $knee" };
    }
    return { %$axis, low => $low / 1.2, high => $high * 1.2, listed(decades($low / 1.2, $high * 1.2)), label => "$axis->{label}, log scale" } if $axis->{log};
    return { %$axis, linear($axis, $low, $high, $most_tics) };
}

# Lets the axes of each plot span the series of all, but for those that would leave the others a corner: five times as long as the median one.
sub share_axes {
    my @plots = @_;
    my @series = map { @{ $_->{series} } } @plots or return;
    for my $side ([ x => 0, 'dx' ], [ y => 1, 'dy' ]) {
        my ($name, @columns) = @$side;
        my @lengths = map { my ($low, $high) = extent($plots[0]{$name}, @columns, $_); $high - $low } @series;
        my @sorted = sort { $a <=> $b } grep { $_ > 0 } @lengths or next;
        @series = @series[ grep { $lengths[$_] <= 5 * $sorted[ @sorted / 2 ] } 0 .. $#series ];
    }
    $_->{spans} = \@series for @plots;
    return;
}

# axes_of(PLOT, WIDTH): (x, y) for a plot that is about so many inches wide.
sub axes_of {
    my ($plot, $width) = @_;
    my @series = (@{ $plot->{series} }, @{ $plot->{spans} // [] });
    my @across = extent($plot->{x}, 0, 'dx', @series);
    my $x = scaled($plot->{x}, 6, @across);
    $x = scaled($plot->{x}, max(2, min(6, $width / (0.07 * ($x->{letters} + 1.5)))), @across);
    return ($x, scaled($plot->{y}, 8, extent($plot->{y}, 1, 'dy', @series)));
}

sub axis_commands {
    my ($name, $axis) = @_;
    return (sprintf("set ${name}range [%.9g:%.9g]", @$axis{qw(low high)}), $axis->{log} ? "set logscale $name" : (),
        $axis->{knee} ? "set nonlinear $name via asinh($name / real($axis->{knee})) inverse $axis->{knee} * sinh($name)" : (), "set ${name}tics $axis->{tics}");
}

sub line_of { my ($style, $width) = @_; return 'linewidth ' . ($width // $style->{width}) . " dashtype $style->{dash} linecolor rgb '$style->{colour}'" }
sub mark_of { my ($style, $size) = @_; return "pointtype $style->{mark} pointsize $size linecolor rgb '$style->{colour}'" }

# Both ends of an interval, as gnuplot's columns.
sub ends_of {
    my ($axis, $value, $half) = @_;
    return ("$value", "$value") unless $half;
    my ($low, $high) = ("\$$value - \$$half", "\$$value + \$$half");
    my $least = $axis->{log} ? $axis->{low} : $axis->{least};
    return (length $least ? "($low < $least ? $least : $low)" : "($low)", length $axis->{most} ? "($high > $axis->{most} ? $axis->{most} : $high)" : "($high)");
}

sub band_clause { my ($one, $y) = @_; return quoted($one->{file}) . ' using ' . join(':', 1, ends_of($y, 2, $one->{dy})) . " with filledcurves linecolor rgb '$one->{style}{colour}'" }

sub bars_clause {
    my ($one, $x, $y) = @_;
    return quoted($one->{file}) . ($one->{interval} eq 'end' ? " every ::$#{ $one->{rows} }" : '') . ' using ' . join(':', 1, 2, ends_of($x, 1, $one->{dx}), ends_of($y, 2, $one->{dy}))
        . " with xyerrorbars pointtype 0 pointsize 0 linewidth 0.8 linecolor rgb '$one->{style}{colour}'";
}

# On a long curve about five marks, each style's at other places, so that curves which coincide all show.
sub line_clauses {
    my ($one) = @_;
    my ($style, $marks) = @$one{qw(style marks)};
    return sprintf '%.9g with lines %s', $one->{level}, line_of($style) if defined $one->{level};
    my ($file, $last) = (quoted($one->{file}), $#{ $one->{rows} });
    my $step = $marks eq 'some' && $last > 9 ? int($last / 5) : 1;
    my $every = $step > 1 ? " every ${step}::" . (1 + int($step * ($style->{turn} % 4) / 4)) : '';
    return ($one->{no_line} ? () : quoted($one->{line_file} // $one->{file}) . ' using 1:2 with lines ' . line_of($style, $one->{thin}),
        $marks eq 'end' && !$last ? () : "$file$every using 1:2 with points " . mark_of($style, $marks eq 'end' ? 0.38 : $style->{of_paper} && $marks eq 'some' ? 1.15 : 0.7),
        $marks eq 'end' ? "$file every ::$last using 1:2 with points " . mark_of($style, 0.9) : ());
}

# The paper lies beneath our lines, and bands beneath everything.
sub plot_commands {
    my ($plot, $x, $y) = @_;
    my @series = @{ $plot->{series} };
    my @clauses = ((map { band_clause($_, $y) } grep { $_->{band} } @series), (map { line_clauses($_) } grep { $_->{style}{of_paper} } @series),
        (map { bars_clause($_, $x, $y) } grep { $_->{interval} } @series), map { line_clauses($_) } grep { !$_->{style}{of_paper} } @series);
    return (axis_commands(x => $x), axis_commands(y => $y), 'plot ' . join ", \\\n     ", @clauses);
}

1;
