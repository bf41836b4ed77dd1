package Repro::Paper;

# The paper's own numbers for a plot, from analysis/paper.

use strict;
use warnings;
use Exporter 'import';
use Repro::Table qw(number read_table refuse);
our @EXPORT_OK = qw(paper_curve paper_by_alpha);

my %tables;

sub rows_in { my ($path) = @_; return @{ $tables{$path} //= [ read_table($path) ] } }

# paper_curve(HOME, ROW, QUANTITY, "FIGURE/SETTING"): { label, rows => [[step, value]...] } of curves.tsv.
sub paper_curve {
    my ($home, $row, $quantity, $name) = @_;
    my @points = grep { "$_->{figure}/$_->{setting}" eq $name && $_->{quantity} eq $quantity } rows_in("$home/paper/curves.tsv")
        or refuse($row, "paper: found '$name', expected FIGURE/SETTING of analysis/paper/curves.tsv with the quantity $quantity");
    my $words = { base => 'base model', all => 'every α' }->{ $points[0]{setting} } // $points[0]{setting} =~ s/tau=/τ = /r =~ s/alpha=/α = /r;
    return { label => "paper: $words", rows => [ map { [ 0 + $_->{step}, 0 + $_->{value} ] } @points ] };
}

# [alpha, value], by "CLAIM: QUANTITY" of values.tsv.
sub paper_by_alpha {
    my ($home, $name, $as_gain) = @_;
    my %of = map { $_->{setting} => scalar number($_->{value}) } grep { "$_->{claim}: $_->{quantity}" eq $name } rows_in("$home/paper/values.tsv");
    my $from = $as_gain ? $of{base} // 0 : 0;
    my @points = sort { $a->[0] <=> $b->[0] } map { /\Aalpha=(.*)/ && defined $of{$_} ? [ $1, $of{$_} - $from ] : () } keys %of;
    return @points;
}

1;
