package Repro::Rows;

# Final samples that are rows of a table, from runs/RUN/samples.tsv, which `orw export --rows` has printed.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first max min sum);
use Repro::Table qw(content_of number);
our @EXPORT_OK = qw(has_arrays has_rows rows_of text_columns most_moved histograms);

sub has_rows { return defined $_[0]{about}{'data.table'} }
sub has_arrays { return defined $_[0]{about}{sample_shape} }

# Without its quotes, and the apostrophe that keeps a spreadsheet from taking it for a formula.
sub plain { return $_[0] =~ s/\A"(.*)"\z/$1 =~ s{""}{"}gr/er =~ s/\A'(?=[-=+@])//r }

# { names, class, rows => [{ x, class, reward }] } of a file in these runs' folders together. Rows without a score are left out.
sub rows_of {
    my ($data, $file, $run, @folders) = @_;
    my ($count) = ($run->{about}{'data.table'} // '') =~ /\A([1-9][0-9]*)/ or return;
    my (@names, @rows, $class);
    for my $path (grep { -f } map { "$data/runs/$_/$file" } grep { !m{/} } @folders) {
        my ($header, @lines) = map { [ split /\t/, $_, -1 ] } split /\n/, content_of($path);
        my @all = map { plain($_) } @{ $header // [] };
        my $reward = first { $all[$_] =~ /\Areward_*\z/ } reverse $count .. $#all or next;
        my $unscored = first { $all[$_] =~ /\Aunscored_*\z/ } $reward .. $#all;
        @names = @all[ 0 .. $count - 1 ];
        $class = $reward > $count ? $all[$count] : undef;
        for my $cells (grep { @$_ == @all && defined number($_->[$reward]) && !($unscored && $_->[$unscored]) } @lines) {
            my @x = map { number($_) // plain($_) } @$cells[ 0 .. $count - 1 ];
            push @rows, { x => \@x, class => plain($cells->[$count]), reward => $cells->[$reward] };
        }
    }
    return @rows ? { names => \@names, class => $class, rows => \@rows } : ();
}

sub column { my ($set, $c) = @_; return map { $_->{x}[$c] } @{ $set->{rows} } }
sub mean { return sum(@_) / @_ }

sub is_text { my ($c, @sets) = @_; return scalar grep { !defined number($_) } map { column($_, $c) } @sets }

# The columns of categories.
sub text_columns { my @sets = @_; return grep { is_text($_, @sets) } 0 .. $#{ $sets[0]{names} } }

# Of the numeric columns that vary in the first set, at most so many: those whose mean moves by most of its deviations. In the table's order.
sub most_moved {
    my ($most, $base, @others) = @_;
    my %moved;
    for my $c (0 .. $#{ $base->{names} }) {
        my @values = column($base, $c);
        next if is_text($c, $base, @others) || min(@values) == max(@values);
        my $mean = mean(@values);
        my $deviation = sqrt mean(map { ($_ - $mean)**2 } @values);
        $moved{$c} = max(0, map { abs(mean(column($_, $c)) - $mean) / $deviation } @others);
    }
    my @ranked = sort { $moved{$b} <=> $moved{$a} || $a <=> $b } keys %moved;
    my @chosen = sort { $a <=> $b } @ranked[ 0 .. min($most, scalar @ranked) - 1 ];
    return @chosen;
}

# [middle of a bin, share of each set...] of one column. The bins reach from each set's 1 % to its 99 % quantile.
sub histograms {
    my ($bins, $c, @sets) = @_;
    my @sorted = map { [ sort { $a <=> $b } column($_, $c) ] } @sets;
    my ($low, $high) = (min(map { $_->[ @$_ / 100 ] } @sorted), max(map { $_->[ -1 - int(@$_ / 100) ] } @sorted));
    ($low, $high) = (min(map { $_->[0] } @sorted), max(map { $_->[-1] } @sorted)) if $low == $high;
    my $width = ($high - $low) / $bins;
    my @lines = map { [ $low + ($_ + 0.5) * $width, (0) x @sets ] } 0 .. $bins - 1;
    for my $s (0 .. $#sets) {
        $lines[ min($bins - 1, int(($_ - $low) / $width)) ][ $s + 1 ] += 1 / @{ $sorted[$s] } for grep { $_ >= $low && $_ <= $high } @{ $sorted[$s] };
    }
    return @lines;
}

1;
