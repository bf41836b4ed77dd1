package Orw::Tables;

# Tables as `orw export` prints them, and the few statistics that the verdicts rest on.

use strict;
use warnings;
use Exporter 'import';
use Orw::Text qw(quoted warning);
our @EXPORT_OK = qw(lines_of read_table read_list read_pairs read_provenance column number last_of first_of at_x t_value interval differences tables_below);

our $LARGEST = 64 << 20; # bytes; a table of a run has some thousand lines
my $NUMBER = qr/[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?/;
my $CONTROL = qr/[\x00-\x08\x0b-\x1f\x7f]/;

# A file's lines, without their ends; undef where there is none, and with a warning where it cannot be what was asked for, as it holds
# strange bytes. What Windows and spreadsheets add is taken off: a byte order mark, UTF-16, their line ends, empty lines at the end, quotes.
sub lines_of {
    my ($path, $strange) = @_;
    return undef unless -e $path;
    return refused($path, 'is no file') unless -f _;
    return refused($path, sprintf 'has %d bytes, expected at most %d', -s _, $LARGEST) if -s _ > $LARGEST;
    open my $file, '<:raw', $path or return refused($path, "$!");
    my $text = do { local $/; <$file> } // '';
    if ($text =~ /\A(?:\xff\xfe|\xfe\xff)/) {
        $text = eval { require Encode; Encode::encode('UTF-8', Encode::decode('UTF-16', $text, Encode::FB_CROAK())) } // return refused($path, 'is damaged UTF-16');
    }
    $text =~ s/\A\xef\xbb\xbf//;
    $text =~ s/\r\r?\n|\r/\n/g if $text =~ /\r/;
    return refused($path, 'holds bytes that no text has') if $text =~ ($strange // $CONTROL);
    return refused($path, 'ends within a line') if length $text && substr($text, -1) ne "\n";
    $text =~ s/(?<![^\t\n])"((?:[^"\t\n]++|"")*)"(?=[\t\n])/$1 =~ s{""}{"}gr/ge;
    my @lines = split /\n/, $text;
    pop @lines while @lines && $lines[-1] !~ /\S/;
    return \@lines;
}

# A table's lines, without the empty columns that a spreadsheet leaves at the right.
sub table_lines {
    my ($path) = @_;
    my $lines = lines_of($path) or return undef;
    return refused($path, "has '$1' between its columns, expected tabs") if @$lines && $lines->[0] =~ /\A"?# ?\w+"?([,;])[^\t]*\z/;
    if (my ($empty) = ($lines->[0] // '') =~ /(\t+)\z/) { s/$empty\z// for @$lines }
    return $lines;
}

sub refused {
    my ($path, $why) = @_;
    my ($short) = $path =~ m{((?:[^/]+/){0,3}[^/]+)\z};
    warning("$short: not read: $why");
    return undef; # not an empty list: this is often an argument
}

sub cells { my ($line) = @_; return $line =~ /\t/ ? split(/\t/, $line, -1) : split(' ', $line) }

# "# name name ..." and rows of as many numbers (or nan, inf); undef where the file is not there or holds no row. A table of which one row
# is anything else is not read at all.
sub read_table {
    my ($path) = @_;
    my $lines = table_lines($path) or return undef;
    my $table = { path => $path, names => [], rows => [] };
    for my $i (0 .. $#$lines) {
        my $line = $lines->[$i];
        if ($line =~ s/^#\s*//) {
            $table->{names} = [ cells($line) ] unless @{ $table->{names} };
        } elsif ($line =~ /\S/) {
            my @cells = cells($line);
            my $where = 'line ' . ($i + 1);
            return refused($path, sprintf '%s has %d cells, expected %d', $where, scalar @cells, scalar @{ $table->{names} })
                if @cells != @{ $table->{names} };
            for (grep { !/\A$NUMBER\z/o && !/^[-+]?(nan|inf)\z/i } @cells) {
                return refused($path, "$where: " . quoted($_) . ' is no number' . (/^[-+]?\d+,\d/ ? ', expected a decimal point' : ''));
            }
            push @{ $table->{rows} }, \@cells;
        }
    }
    my %seen;
    for (@{ $table->{names} }) { return refused($path, 'has two columns ' . quoted($_)) if $seen{$_}++ }
    return @{ $table->{rows} } ? $table : undef;
}

# A table of text, "# name TAB name ..." with the names that are expected; rows with another number of cells are warned of and left out.
sub read_list {
    my ($path, @names) = @_;
    my $lines = table_lines($path) or return undef;
    my $table = { path => $path, names => \@names, rows => [] };
    return refused($path, 'has other columns than ' . join ' ', @names) unless @$lines && $lines->[0] eq '# ' . join("\t", @names);
    for my $i (1 .. $#$lines) {
        my @cells = split /\t/, $lines->[$i], -1;
        if (@cells == @names) { push @{ $table->{rows} }, \@cells }
        else { refused("$path, line " . ($i + 1), scalar(@cells) . ' cells, expected ' . @names) }
    }
    return @{ $table->{rows} } ? $table : undef;
}

# "key TAB value" lines, in order: a list of [key, value]. A line without a key and a tab continues the value before it.
sub read_pairs {
    my ($path) = @_;
    my @pairs;
    for my $line (@{ lines_of($path, qr/\x00/) || [] }) {
        if ($line =~ /^([\w.-]+)\t(.*)\z/) { push @pairs, [ $1, $2 ] }
        elsif (@pairs) { $pairs[-1][1] .= "\n$line" }
    }
    return @pairs;
}

# What `orw export --provenance` prints: a pair a line, whatever stands in the value.
sub read_provenance {
    my ($path) = @_;
    my %plain = (n => "\n", t => "\t", '\\' => '\\');
    my @pairs = map { /^([\w.-]+(?: [\w.-]+)*)\t(.*)\z/ ? [ $1, $2 ] : () } @{ lines_of($path, qr/\x00/) || [] };
    for my $pair (@pairs) { $pair->[1] =~ s/\\(?:([nt\\])|x([0-9a-f]{2}))/defined $1 ? $plain{$1} : chr hex $2/ge }
    return @pairs;
}

sub index_of {
    my ($table, $name) = @_;
    my $i = 0;
    for (@{ $table ? $table->{names} : [] }) { $_ eq $name ? return $i : $i++ }
    return undef;
}

# All values of a column that are numbers; an empty list where there is none of that name.
sub column {
    my ($table, $name) = @_;
    my $i = index_of($table, $name) // return;
    return map { number($_->[$i]) } @{ $table->{rows} };
}

# A finite number, or undef.
sub number {
    my ($text) = @_;
    return undef unless defined $text && $text =~ /\A$NUMBER\z/o;
    return abs($text) < 9**9**9 ? $text + 0 : undef;
}

sub cell_of {
    my ($row, $table, $name) = @_;
    my $i = index_of($table, $name);
    return defined $i && @{ $table->{rows} } ? number($table->{rows}[$row][$i]) : undef;
}

sub first_of { return cell_of(0, @_) }
sub last_of { return cell_of(-1, @_) }

# The value of column y where column x (ascending) is `at`, by straight lines between the rows.
sub at_x {
    my ($table, $x_name, $y_name, $at) = @_;
    my @x = column($table, $x_name);
    my @y = column($table, $y_name);
    return unless @x && @y;
    for my $i (0 .. $#x) {
        next unless defined $x[$i] && defined $y[$i];
        return $y[$i] if $x[$i] == $at;
        next if $i == 0 || !defined $x[ $i - 1 ] || !defined $y[ $i - 1 ];
        return $y[ $i - 1 ] + ($y[$i] - $y[ $i - 1 ]) * ($at - $x[ $i - 1 ]) / ($x[$i] - $x[ $i - 1 ])
            if $x[ $i - 1 ] < $at && $at < $x[$i];
    }
    return;
}

# 97.5 % points of Student's t by degrees of freedom 1 .. 30.
my @T = (12.7062, 4.30265, 3.18245, 2.77645, 2.57058, 2.44691, 2.36462, 2.30600, 2.26216, 2.22814, 2.20099, 2.17881,
    2.16037, 2.14479, 2.13145, 2.11991, 2.10982, 2.10092, 2.09302, 2.08596, 2.07961, 2.07387, 2.06866, 2.06390,
    2.05954, 2.05553, 2.05183, 2.04841, 2.04523, 2.04227);

# t for a 95 % interval, of so many degrees of freedom.
# Beyond the table: Cornish and Fisher's expansion, right to the fourth digit.
sub t_value {
    my ($degrees) = @_;
    return $T[ $degrees - 1 ] if $degrees <= @T;
    my $z = 1.959964;
    return $z + ($z**3 + $z) / (4 * $degrees) + (5 * $z**5 + 16 * $z**3 + 3 * $z) / (96 * $degrees**2)
        + (3 * $z**7 + 19 * $z**5 + 17 * $z**3 - 15 * $z) / (384 * $degrees**3);
}

# Mean and 95 % t interval; low and high are undef below two values.
sub interval {
    my @values = sort { $a <=> $b } grep { defined } @_; # in one order: a hash has none
    my $n = @values;
    return { n => 0 } unless $n;
    my $mean = 0;
    $mean += $_ / $n for @values;
    return { n => 1, mean => $mean } if $n == 1;
    my $square = 0;
    $square += ($_ - $mean)**2 for @values;
    my $half = t_value($n - 1) * sqrt($square / ($n - 1) / $n);
    return { n => $n, mean => $mean, low => $mean - $half, high => $mean + $half };
}

# a - b over the keys (seeds) that both have.
sub differences {
    my ($a, $b) = @_;
    return map { $a->{$_} - $b->{$_} } grep { defined $a->{$_} && defined $b->{$_} } sort keys %$a;
}

# The tables at FOLDER/STEP/..., by name; a step '*' is whatever is there. perl's glob would cut FOLDER at its blanks.
sub tables_below {
    my ($folder, @steps) = @_;
    my @found = ($folder);
    for my $step (@steps) {
        @found = map { my $in = $_; map { "$in/$_" } $step eq '*' ? names_in($in) : $step } @found;
    }
    return grep { -f } @found;
}

sub names_in {
    my ($folder) = @_;
    opendir my $all, $folder or return;
    return sort grep { !/^\./ } readdir $all;
}

1;
