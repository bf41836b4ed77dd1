package Repro::Page;

# The gnuplot script of a figure: its plots side by side, one legend next to them, grids of samples, and the caption. It loads figure.gp.
# Lengths are in inches, from the upper left corner. Each part takes the upper edge that is free, and returns its lower one with its commands.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(max min sum);
use Repro::Plot qw(axes_of line_of mark_of plot_commands quoted);
our @EXPORT_OK = qw(page_script panel_script);

use constant { WIDTH => 7, COLUMN => 3.5, LINE => 0.145, SAMPLE => 0.36, INDENT => 0.3 }; # a journal's page and column, a line of text, parts of a legend
use constant LEGEND => WIDTH - INDENT + 0.15; # its last entry needs no gap

# An estimate for DejaVu Sans, which has narrow, ordinary and wide letters.
sub text_width {
    my ($text, $points) = @_;
    $text =~ s/[\x80-\xbf]//g;
    return (0.625 * length($text) - 0.28 * ($text =~ tr/ \0,.:;'()fijlrt//) + 0.25 * ($text =~ tr/=%mwMW//)) * ($points // 7.5) / 72;
}

sub at { return sprintf 'screen X(%.3f), screen Y(%.3f)', @_ }
sub label { my ($text, $x, $y, $how) = @_; return 'set label ' . quoted($text) . ' at ' . at($x, $y) . " $how front" }

sub box {
    my @edges = @_;
    return sprintf 'set margins screen X(%.3f), screen X(%.3f), screen Y(%.3f), screen Y(%.3f)', @edges;
}

sub wrapped {
    my ($text, $width, $points) = @_;
    my @lines;
    for my $word (split ' ', $text =~ s/ = /\0=\0/gr) {
        if (@lines && text_width("$lines[-1] $word", $points) <= $width) { $lines[-1] .= " $word" }
        else { push @lines, $word }
    }
    return map { tr/\0/ /r } @lines;
}

# In lines of about equal length.
sub axis_label {
    my ($text, $room) = @_;
    my $lines = wrapped($text, $room);
    $room -= 0.05 while $lines > 1 && $room > 0.5 && wrapped($text, $room - 0.05) == $lines;
    return wrapped($text, $room);
}

# One plot with its labels, between two edges. AREA is the height of the plot itself.
sub plot_part {
    my ($top, $panel, $heading, $left, $right, $area) = @_;
    my $plot = $panel->{plot};
    my ($x, $y) = axes_of($plot, $right - $left - 0.7);
    my @up = axis_label($y->{label}, $area + 0.1);
    my ($from, $to) = ($left + 0.13 + LINE * @up + 0.066 * $y->{letters}, $right - 0.16);
    my @along = axis_label($x->{label}, $to - $from + 0.2);
    my $bottom = ($top += defined $heading ? 0.24 : 0.08) + $area;
    my ($below, @legend) = own_legend($bottom + 0.22 + LINE * @along, $panel, $left, $right);
    return ($below, 'eval frame', @legend, box($from, $to, $bottom, $top), length $heading ? label($heading, $from, $top - 0.11, 'left') : (),
        (map { label($up[$_], $left + 0.1 + LINE * $_, $top + $area / 2, 'center rotate by 90') } 0 .. $#up),
        (map { label($along[$_], ($from + $to) / 2, $bottom + 0.28 + LINE * $_, 'center') } 0 .. $#along), plot_commands($plot, $x, $y));
}

# The legend that a panel has to itself, in a column below it.
sub own_legend {
    my ($top, $panel, $left, $right) = @_;
    my @commands;
    for my $style (@{ $panel->{legend} // [] }) {
        my ($first, @more) = wrapped($style->{label}, $right - $left - SAMPLE - 0.15);
        push @commands, entry({ %$style, label => $first }, $left + 0.1, $top + 0.08),
            map { label($more[$_], $left + 0.1 + SAMPLE, $top + 0.08 + LINE * ($_ + 1), 'left') } 0 .. $#more;
        $top += LINE * (1 + @more);
    }
    return ($top + (@commands ? 0.05 : 0), @commands);
}

# Up to three in a row.
sub plots_part {
    my ($top, $width, @panels) = @_;
    my $across = @panels <= 3 ? @panels : @panels <= 6 ? 2 : 3;
    my ($bottom, @commands) = ($top);
    for my $p (0 .. $#panels) {
        $top = $bottom if $p % $across == 0;
        my $heading = @panels > 1 ? '(' . chr(ord('a') + $p % 26) . ") $panels[$p]{heading}" =~ s/ \z//r : undef;
        my @edges = map { $width * ($p % $across + $_) / $across } 0, 1;
        my ($below, @part) = plot_part($top, $panels[$p], $heading, @edges, @panels > 6 ? 1.3 : (2.5, 2.1, 1.9)[ $across - 1 ]);
        $bottom = max($bottom, $below);
        push @commands, @part;
    }
    return ($bottom, @commands);
}

sub entry_width { return SAMPLE + text_width($_[0]{label}) + 0.2 }

sub entry {
    my ($style, $x, $y) = @_;
    return ($style->{line} ? 'set arrow from ' . at($x, $y) . ' to ' . at($x + SAMPLE - 0.06, $y) . ' nohead ' . line_of($style) : (),
        $style->{mark} ? label('', $x + SAMPLE / 2 - 0.03, $y, 'point ' . mark_of($style, $style->{of_paper} ? 1.15 : 0.75)) : (), label($style->{label}, $x + SAMPLE, $y, 'left'));
}

sub rows_of_legend {
    my @legend = @_;
    my (@rows, $free);
    for my $style (@legend) {
        push @rows, [] and $free = LEGEND if !@rows || entry_width($style) > $free;
        push @{ $rows[-1] }, $style;
        $free -= entry_width($style);
    }
    return @rows;
}

# In rows below the plots, and in columns if these fit. The paper's entries have a row of their own, unless that takes a row more.
sub legend_below {
    my ($top, @legend) = @_;
    my @rows = rows_of_legend(@legend);
    my @apart = (rows_of_legend(grep { !$_->{of_paper} } @legend), rows_of_legend(grep { $_->{of_paper} } @legend));
    @rows = @apart if @apart == @rows;
    my @columns = map { my $c = $_; max(map { $_->[$c] ? entry_width($_->[$c]) : 0 } @rows) } 0 .. max(-1, map { $#$_ } @rows);
    @columns = () if sum(0, @columns) > LEGEND;
    my @commands;
    for my $r (0 .. $#rows) {
        my $x = INDENT;
        for my $c (0 .. $#{ $rows[$r] }) {
            push @commands, entry($rows[$r][$c], $x, $top + 0.1 + 0.16 * $r);
            $x += $columns[$c] // entry_width($rows[$r][$c]);
        }
    }
    return ($top + 0.1 + 0.16 * @rows, @commands);
}

# Grids of samples, { file, label, width, height } in pixels, up to six in a row. Of taller ones the upper part is shown,
# and of many the upper half, unless one { is_odd } in its number of rows.
sub sheets_part {
    my ($top, @sheets) = @_;
    my $rows = int((@sheets + 5) / 6);
    my $across = int((@sheets + $rows - 1) / $rows);
    my $side = (WIDTH - 0.04) / max($across, 3);
    my $shape = min($rows > 1 && !grep({ $_->{is_odd} } @sheets) ? 0.5 : 1, map { $_->{height} / $_->{width} } @sheets);
    my $high = ($side - 0.06) * $shape;
    my $pitch = $high + 0.09 + 0.125 * max(map { scalar wrapped($_->{label}, $side - 0.04, 7) } @sheets);
    my @commands;
    for my $s (0 .. $#sheets) {
        my ($sheet, $left, $upper) = ($sheets[$s], (WIDTH - $across * $side) / 2 + $s % $across * $side, $top + 0.04 + int($s / $across) * $pitch);
        my @lines = wrapped($sheet->{label}, $side - 0.04, 7);
        push @commands, 'eval bare', box($left + 0.03, $left + $side - 0.03, $upper + $high, $upper),
            (map { label($lines[$_], $left + $side / 2, $upper + $high + 0.09 + 0.125 * $_, "center font ',7'") } 0 .. $#lines),
            sprintf('plot [-0.5:%.1f] [%.1f:%.1f] %s binary filetype=png with rgbimage', $sheet->{width} - 0.5,
                $sheet->{height} - 0.5 - $shape * $sheet->{width}, $sheet->{height} - 0.5, quoted($sheet->{file}));
    }
    return ($top + 0.04 + $rows * $pitch, @commands);
}

sub script {
    my ($width, $height, @commands) = @_;
    return join "\n", "width = $width", "height = $height", "load here.'/figure.gp'", @commands, "unset multiplot\n";
}

# Of { panels, legend, sheets, sheets_first, caption }. A single plot has its legend at its right. The PDF leaves the caption to its paper.
sub page_script {
    my ($page) = @_;
    my ($panels, $legend, $sheets) = @$page{qw(panels legend sheets)};
    my ($top, @commands, @texts) = (0);
    my $add = sub { my ($list, $bottom, @part) = @_; $top = $bottom; push @$list, @part };
    my $legend_width = max(0, map { entry_width($_) } @$legend);
    my $is_beside = @$panels == 1 && $legend_width < 2.4 && @$legend <= 15;
    $add->(\@commands, sheets_part($top, @$sheets)) if @$sheets && $page->{sheets_first};
    my $plots_width = $is_beside ? min(5.4, WIDTH - $legend_width) : WIDTH;
    push @texts, map { entry($legend->[$_], $plots_width + 0.05, $top + 0.2 + 0.17 * $_) } 0 .. $#$legend if $is_beside;
    $add->(\@commands, plots_part($top, $plots_width, @$panels));
    $add->(\@texts, legend_below($top, @$legend)) if @$legend && !$is_beside;
    $add->(\@commands, sheets_part($top, @$sheets)) if @$sheets && !$page->{sheets_first};
    my @lines = wrapped($page->{caption}, WIDTH - 0.1, 6.5);
    return script(WIDTH, sprintf("format eq 'pdf' ? %.2f : %.2f", $top + 0.02, $top + 0.1 + 0.125 * @lines), @commands, 'eval bare', @texts,
        (map { "if (format ne 'pdf') { " . label($lines[$_], 0.05, $top + 0.1 + 0.125 * $_, "left font ',6.5' textcolor rgb '#444444'") . ' }' } 0 .. $#lines),
        box(0, WIDTH, $top, 0), 'plot [0:1] [0:1] -1');
}

# A plot by itself, narrow, so that the report can set plots side by side or one below the other.
sub panel_script {
    my ($panel, $heading) = @_;
    my ($bottom, @commands) = plot_part(0, $panel, $heading, 0, COLUMN, 2.1);
    return script(COLUMN, sprintf('%.2f', $bottom), @commands);
}

1;
