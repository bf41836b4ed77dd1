package Repro::Latex;

# A table for a paper of one's own: a tabular with the rules of the package booktabs.

use strict;
use warnings;
use Exporter 'import';
our @EXPORT_OK = qw(tabular);

my %WRITTEN = ('\\' => '\textbackslash{}', '~' => '\textasciitilde{}', '^' => '\textasciicircum{}', '[' => '{[}', '*' => '{*}', '“' => '``', '”' => "''", '–' => '--',
    (map { $_ => "\\$_" } split //, '#$%&_{}'), (map { $_ => "\$$_\$" } qw(< > |)),
    'α' => '$\alpha$', 'β' => '$\beta$', 'τ' => '$\tau$', '±' => '$\pm$', '−' => '$-$', '≥' => '$\geq$');
my $SPECIAL = join '|', map { quotemeta } sort keys %WRITTEN;

sub line { return join(' & ', map { ($_ // '') =~ tr/\x00-\x1f\x7f/ /r =~ s/($SPECIAL)/$WRITTEN{$1}/gr } @_) . " \\\\\n" }

# tabular([HEADING...], [CELL...]...): the first column has names, the others numbers.
sub tabular {
    my ($head, @rows) = @_;
    return ('\begin{tabular}{l' . 'r' x $#$head . "}\n\\toprule\n", line(@$head), "\\midrule\n", (map { line(@$_) } @rows), "\\bottomrule\n\\end{tabular}\n");
}

1;
