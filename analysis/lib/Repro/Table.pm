package Repro::Table;

# The one reader and writer of tables. A table has its column names in the first line that is not a comment (##), after an optional "# ".
# What spreadsheets add is taken off: a byte order mark, UTF-16, CRLF, quotes, empty cells at the right, commas or semicolons in place of
# tabs, decimal commas. Everything is bytes. Bad input dies with one line, "FILE: line N: why".

use strict;
use warnings;
use Exporter 'import';
our @EXPORT_OK = qw(content_of base64_of copy_file make_folder cells_of read_table read_with_defaults read_pairs write_file write_table number refuse names_in);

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
    if ($text =~ /\A(?:\xff\xfe|\xfe\xff)/) {
        refuse($path, 'damaged UTF-16') if length($text) % 2;
        $text = pack 'U*', unpack $text =~ /\A\xff/ ? 'v*' : 'n*', $text;
        $text =~ s/([\x{d800}-\x{dbff}])([\x{dc00}-\x{dfff}])/chr 0x10000 + (ord($1) - 0xd800 << 10) + ord($2) - 0xdc00/ge;
        refuse($path, 'damaged UTF-16') if $text =~ /[\x{d800}-\x{dfff}]/;
        utf8::encode($text);
    }
    refuse($path, 'holds bytes that no text has') if $text =~ /\x00/;
    return split /\r\r?\n|\r|\n/, $text =~ s/\A\xef\xbb\xbf//r;
}

# A finite number, or undef.
sub number {
    my ($text) = @_;
    return defined $text && $text =~ /\A[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?\z/a && abs $text < 9**9**9 ? $text + 0 : undef;
}

sub cells_of {
    my ($line, $separator) = @_;
    return split /\t/, $line if $separator eq "\t" && $line !~ /[", ]/; # the fast path for exported numbers
    my @cells;
    while ($line =~ /\G(?:"((?:[^"]|"")*)"(?=$separator|\z)|([^$separator]*))($separator?)/gc) {
        my ($quoted, $plain, $more) = ($1, $2, $3);
        push @cells, defined $quoted ? $quoted =~ s/""/"/gr : $plain;
        last if $more eq '';
    }
    s/\A[ \t]+|[ \t]+\z//g, s/\A([-+]?\d+),(\d+(?:[eE][-+]?\d+)?)\z/$1.$2/a for @cells;
    pop @cells while @cells && $cells[-1] eq '';
    return @cells;
}

# read_table(PATH, COLUMN...): its rows as hashes, with _file and _line. It must have these columns; cells that are left off are empty.
sub read_table {
    my ($path, @needed) = @_;
    my (@names, @rows, $separator);
    my $number = 0;
    for my $line (lines_of($path)) {
        my $row = { _file => $path, _line => ++$number };
        next if $line =~ /\A"?##/ || $line !~ /[^\s,;"]/;
        $separator //= $line =~ /\t/ ? "\t" : $line =~ /;/ ? ';' : ',';
        my @cells = cells_of($line, $separator);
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
    my ($path, $needed, %default) = @_;
    my @rows = read_table($path, @$needed) or return;
    my %known = map { $_ => 1 } @$needed, keys %default, qw(_file _line);
    my ($unknown) = grep { !$known{$_} } sort keys %{ $rows[0] };
    my @absent = grep { !exists $rows[0]{$_} } sort keys %default;
    refuse($path, "found the column '$unknown', expected one of @absent") if defined $unknown && @absent;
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
    return if $path eq '' || -d $path;
    make_folder($path =~ s{/*[^/]*/*\z}{}r);
    mkdir $path or -d $path or refuse($path, "$!, expected to make this folder");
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
