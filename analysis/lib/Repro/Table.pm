package Repro::Table;

# The one reader and writer of tables: cells between tabs, and column names in the first line that is not a comment (##), after an optional "# ".
# What people save from a spreadsheet, `orw export --cells` brings into that form. Everything is bytes. Bad input dies with one line,
# "FILE: line N: why".

use strict;
use warnings;
use Exporter 'import';
use Repro::Tool qw(exported);
our @EXPORT_OK = qw(content_of base64_of copy_file make_folder users_table read_table read_with_defaults read_pairs write_file write_table number refuse names_in);

my $LARGEST = 64 << 20;

# refuse(ROW or PATH, WHY)
sub refuse {
    my ($where, $why) = @_;
    die((ref $where ? "$where->{_file}: line $where->{_line}" : $where) . ': ' . ($why =~ s/[\x00-\x1f\x7f]/?/gr) . "\n");
}

sub content_of {
    my ($path) = @_;
    refuse($path, "expected a file of at most $LARGEST bytes") if -e $path && (!-f _ || -s _ > $LARGEST);
    open my $file, '<:raw', $path or refuse($path, "$!, expected to read it");
    local $/;
    return scalar(<$file>) // '';
}

# Without MIME::Base64, which a minimal system's Perl lacks.
sub base64_of {
    my ($bytes) = @_;
    my $text = pack('u', $bytes) =~ s/^.|\n//mgr =~ tr{`!-_}{A-Za-z0-9+/}r;
    my $padding = -length($bytes) % 3;
    return substr($text, 0, length($text) - $padding) . '=' x $padding;
}

sub lines_of {
    my ($path) = @_;
    my $text = content_of($path);
    refuse($path, 'holds bytes that no text has') if $text =~ /\x00/;
    return split /\r?\n/, $text;
}

# { path, lines } of a table that a user has saved, with decimal points for decimal commas. The readers take that in place of a path.
sub users_table {
    my ($path) = @_;
    my $text = exported('--cells', $path =~ s{\A(?=-)}{./}r) =~ s/(?<![^\t\n])([-+]?\d+),(\d+(?:[eE][-+]?\d+)?)(?![^\t\n])/$1.$2/agr;
    return { path => $path, lines => [ split /\n/, $text ] };
}

# A finite number, or undef.
sub number {
    my ($text) = @_;
    return defined $text && $text =~ /\A[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?\z/a && abs $text < 9**9**9 ? $text + 0 : undef;
}

# read_table(PATH, COLUMN...): its rows as hashes, with _file and _line. It must have these columns; cells that are left off are empty.
sub read_table {
    my ($table, @needed) = @_;
    my ($path, @lines) = ref $table ? ($table->{path}, @{ $table->{lines} }) : ($table, lines_of($table));
    my (@names, @rows);
    my $number = 0;
    for my $line (@lines) {
        my $row = { _file => $path, _line => ++$number };
        next if $line =~ /\A##/ || $line !~ /\S/;
        my @cells = split /\t/, $line;
        if (!@names) {
            @names = @cells;
            $names[0] =~ s/\A# *//;
            for my $name (@needed) { refuse($row, "found no column '$name', expected @needed") unless grep { $_ eq $name } @names }
            next;
        }
        refuse($row, 'found ' . @cells . ' cells, expected at most ' . @names) if @cells > @names;
        $row->{ $names[$_] } = $cells[$_] // '' for 0 .. $#names;
        push @rows, $row;
    }
    refuse($path, "is empty, expected the columns @needed") if !@names && @needed;
    return @rows;
}

# read_with_defaults(PATH, [COLUMN...], OPTIONAL => DEFAULT...): as read_table. Where an optional column is left out, an unknown one is
# refused, because it may be that one misspelt.
sub read_with_defaults {
    my ($table, $needed, %default) = @_;
    my @rows = read_table($table, @$needed) or return;
    my %known = map { $_ => 1 } @$needed, keys %default, qw(_file _line);
    my ($unknown) = grep { !$known{$_} } sort keys %{ $rows[0] };
    my @absent = grep { !exists $rows[0]{$_} } sort keys %default;
    refuse($rows[0]{_file}, "found the column '$unknown', expected one of @absent") if defined $unknown && @absent;
    return map { +{ %default, %$_ } } @rows;
}

# What `orw export --provenance` prints, as a hash.
sub read_pairs {
    my ($path) = @_;
    my %plain = (n => "\n", t => "\t", '\\' => '\\');
    my %pairs = map { /\A([^\t]+)\t(.*)\z/s } lines_of($path);
    s/\\(?:([nt\\])|x([0-9a-f]{2}))/defined $1 ? $plain{$1} : chr hex $2/ge for values %pairs;
    return \%pairs;
}

# Readers see the old file or the new one.
sub write_file {
    my ($path, @content) = @_;
    open my $file, '>:raw', "$path.partial" or refuse($path, "$!, expected to write it");
    print {$file} @content;
    close $file and rename "$path.partial", $path or refuse($path, "$!, expected to write it");
    return;
}

sub copy_file { my ($from, $to) = @_; return write_file($to, content_of($from)) }

sub make_folder {
    my ($path) = @_;
    return if -d $path;
    require File::Path;
    File::Path::make_path($path, { error => \my $errors });
    refuse($path, join('', values %{ $errors->[0] }) . ', expected to make this folder') unless -d $path;
    return;
}

# write_table(PATH, [COLUMN...], HASH...): "-" where a row has no value.
sub write_table {
    my ($path, $names, @rows) = @_;
    my @lines = map { join "\t", map { length($_ // '') ? tr/\x00-\x1f\x7f/ /r : '-' } @$_{@$names} } @rows;
    return write_file($path, map { "$_\n" } '# ' . join("\t", @$names), @lines);
}

sub names_in {
    my ($folder) = @_;
    opendir my $listing, $folder or return;
    my @names = sort grep { !/\A\./ } readdir $listing;
    return @names;
}

1;
