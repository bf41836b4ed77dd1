#!/usr/bin/env perl
# abi.pl INCLUDE BUILD - prints the binary interface of the library, a fact a line: each public structure with its size and the offsets and
# types of its members, each constant with its value, each function and variable with its type. It compiles the headers in INCLUDE/orw
# and reads the debugging information. A release records it: scripts/dev/abi.pl include build > tests/install/liborw.so.1.abi
use strict;
use warnings;
use File::Temp qw(tempdir);

@ARGV == 2 or die "usage: abi.pl INCLUDE BUILD\n";
my ($include, $build) = @ARGV;
my $scratch = tempdir(CLEANUP => 1);

sub output {
    open my $pipe, '-|', @_ or die "abi.pl: $_[0]: $!\n";
    my $text = join '', <$pipe>;
    close $pipe or die "abi.pl: $_[0] failed\n";
    return $text;
}

sub compile {
    my ($more, @options) = @_;
    open my $source, '>', "$scratch/all.c" or die "abi.pl: $scratch: $!\n";
    print $source map({ m{([^/]+)$}; "#include <orw/$1>\n" } glob qq("$include/orw/*.h")), $more;
    close $source;
    my @found = grep { m{^-(I/|D)} } split ' ', output('cat', "$build/flags");
    return output('mpicc', '-std=gnu11', "-I$include", @found, @options, "$scratch/all.c");
}

# The entries of the debugging information by their offsets, each with its attributes and children.
sub read_entries {
    my (%entry, @open);
    local $ENV{LC_ALL} = 'C';
    for (split /\n/, output('readelf', '--debug-dump=info', "$scratch/all.o")) {
        if (/^ <(\d+)><(\w+)>: .*\(DW_TAG_(\w+)\)/) {
            splice @open, $1;
            push @open, $entry{"<0x$2>"} = {tag => $3, name => '', children => []};
            push @{$open[-2]{children}}, $open[-1] if @open > 1;
        } elsif (/DW_AT_(\w+)\s*: (?:\(.*?\): )?(\S+)/) {
            my ($key, $value) = ($1, $2);
            $open[-1]{$key} = $value =~ /^0x/ ? hex $value : $value;
        }
    }
    return %entry;
}

my %declared = map { $_ => 1 } compile('', '-E') =~ /\b(orw_\w+)\s*[(\[;]/g;
my @symbols = grep { delete $declared{$_} } output('nm', '-gP', "$build/liborw.a") =~ /^(\w+) [^U]/mg;
compile(join('', map {"__typeof__($_) *symbol_$_;\n"} @symbols), qw(-c -gdwarf-4 -fno-eliminate-unused-debug-types -o), "$scratch/all.o");
my %entry = read_entries();

# The type of an entry, in words that no compiler or machine has a say in. Qualifiers change no binary.
sub type_of {
    my $type = $entry{$_[0]{type} // ''} or return 'void';
    my ($tag, $name, @children) = (@$type{qw(tag name)}, @{$type->{children}});
    return 'char' if $name eq 'char';
    return {2 => 'bool', 4 => 'f', 5 => 'i', 6 => 'i', 7 => 'u', 8 => 'u'}->{$type->{encoding}} . 8 * $type->{byte_size} if $tag eq 'base_type';
    return $name if $name && !($tag eq 'typedef' && $name =~ /^orw_/);
    return type_of($type) . '*' if $tag eq 'pointer_type';
    return type_of($type) . join '', map { '[' . ($_->{count} // ($_->{upper_bound} // -1) + 1) . ']' } @children if $tag eq 'array_type';
    return type_of($type) . '(' . join(',', map { $_->{type} ? type_of($_) : '...' } @children) . ')' if $tag eq 'subroutine_type';
    return 'enum' if $tag eq 'enumeration_type';
    return $tag =~ /^(structure|union)/ ? '{' . layout($type) . '}' : type_of($type);
}

sub layout {
    my ($type) = @_;
    my @members = grep { $_->{tag} eq 'member' } @{$type->{children}};
    my $text = join '; ', "size\@$type->{byte_size}", map { type_of($_) . " $_->{name}\@" . ($_->{data_member_location} // 0) } @members;
    $text =~ s/@\d+//g if $text =~ /\bMPI_/;    # each MPI has its own size of handles: order and types remain
    return $text;
}

my @facts = map { /^#define (ORW_\w+) (\d+)$/ ? "constant $1: $2" : () } split /\n/, compile('', '-E', '-dM');
for (values %entry) {
    my ($tag, $name) = @$_{qw(tag name)};
    push @facts, "constant $name: $_->{const_value}" if $tag eq 'enumerator' && $name =~ /^ORW_/;
    push @facts, "structure $name: " . layout($_) if $tag =~ /^(structure|union)/ && $name =~ /^orw_/ && !$_->{declaration};
    push @facts, "symbol $1: " . type_of($entry{$_->{type}}) if $tag eq 'variable' && $name =~ /^symbol_(\w+)/;
}
print "$_\n" for sort @facts;
