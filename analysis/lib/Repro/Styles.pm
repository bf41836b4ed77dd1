package Repro::Styles;

# How a setting looks. A colour means the same in every figure, and grey is the paper's alone. Dashes and marks tell the lines of one figure
# apart, also in print without colour. The main colours are Okabe and Ito's, which people with the common colour deficiencies can tell apart.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first sum uniq);
use Repro::Controls qw(is_control);
use Repro::Table qw(number);
our @EXPORT_OK = qw(meaning_of assign_styles);

my %COLOUR = (paper => '#A8A8A8', base => '#000000', control => '#CC79A7', orw => '#D55E00', sweep => '#0072B2', offline => '#009E73',
    raft => '#E69F00', reft => '#7A4B00', tilt => '#7B2FBE', best_of_n => '#7FA800', variate => '#A50F15');
my @SPARE = ('#005F5F', '#E6002E', '#B8A000', '#FF33CC', '#00B8B8', '#660033');

# With the W2 term the blue darkens as α grows: [α, red, green, blue].
my @BLUES = ([ 0.01, 150, 210, 240 ], [ 0.1, 86, 180, 233 ], [ 0.3, 40, 145, 215 ], [ 0.8, 10, 50, 140 ], [ 10, 20, 10, 70 ]);
my @DASHES = (1, 2, 4, 5, 3);
my @MARKS = (7, 5, 9, 13, 11, 6, 4, 8, 12, 10, 15, 14); # gnuplot's point types: the odd ones are filled
my @OPEN_MARKS = (4, 8, 12, 6);

sub blue {
    my ($alpha) = @_;
    my $upper = (first { $BLUES[$_][0] >= $alpha } 1 .. $#BLUES) // $#BLUES;
    my ($from, $to) = @BLUES[ $upper - 1, $upper ];
    my $share = $alpha <= $from->[0] ? 0 : $alpha >= $to->[0] ? 1 : log($alpha / $from->[0]) / log($to->[0] / $from->[0]);
    return sprintf '#%02X%02X%02X', map { $from->[$_] + $share * ($to->[$_] - $from->[$_]) } 1 .. 3;
}

# meaning_of(RUN, [ALL_ALPHAS]): a key of %COLOUR, the name of another method, or the α of ORW with the W2 term.
sub meaning_of {
    my ($run, $all_alphas) = @_;
    return 'control' if is_control($run);
    return $run->{method} if $run->{method} ne 'orw';
    return number($run->{config}{'weight.control_variate'}) ? 'variate' : 'sweep' if $all_alphas;
    return $run->{alpha} > 0 ? $run->{alpha} : 'orw';
}

sub is_alpha { return $_[0] =~ /\A[0-9]/ }

sub colour_of {
    my ($meaning) = @_;
    return $COLOUR{$meaning} // (is_alpha($meaning) ? blue($meaning) : $SPARE[ sum(unpack 'C*', $meaning) % @SPARE ]);
}

# Gives each of a figure's series { style }, by its { meaning, label }, and returns the legend: the styles, each with its label.
# A series of the paper has the mark of its { counterpart }. Where over two settings have one meaning, the later ones take spare colours.
sub assign_styles {
    my @series = @_;
    my (%style, %count, %dashes, @legend);
    my ($marks, $open, $spares) = (0, 0, 0);
    my $key = sub { "$_[0]{meaning}\t$_[0]{label}" };
    my $rank = sub { { base => 1, paper => 2 }->{ $_[0]{meaning} } // 0 };
    for my $one (sort { $rank->($a) <=> $rank->($b) } @series) {
        my ($meaning, $label) = @$one{qw(meaning label)};
        next if $one->{style} = $style{ $key->($one) };
        my %new = (label => $label, colour => colour_of($meaning), dash => 1, width => 1.5, line => !$one->{no_line});
        if ($meaning eq 'base') { @new{qw(dash width mark)} = (2, 0.8, $one->{no_line} ? 7 : undef) }
        elsif ($meaning eq 'paper') { @new{qw(width mark)} = (2, $one->{counterpart} ? $one->{counterpart}{style}{mark} : $one->{mark} // $OPEN_MARKS[ $open++ % @OPEN_MARKS ]) }
        else {
            $new{colour} = $SPARE[ $spares++ % @SPARE ] if $count{$meaning}++ && $meaning ne 'control'
                && uniq(map { $_->{label} } grep { $_->{meaning} eq $meaning } @series) > 2;
            $new{dash} = $DASHES[ $dashes{ is_alpha($meaning) ? 'blue' : $new{colour} }++ % @DASHES ];
            $new{mark} = $MARKS[ $marks++ % @MARKS ];
        }
        push @legend, $one->{style} = $style{ $key->($one) } = { %new, turn => scalar @legend, of_paper => $meaning eq 'paper' };
    }
    return @legend;
}

1;
