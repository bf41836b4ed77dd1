package Repro::Html;

# The report's markup. Text is escaped wherever it enters a tag; only a reference stands for markup made here.

use strict;
use warnings;
use Exporter 'import';
use Repro::Table qw(base64_of content_of);
our @EXPORT_OK = qw(escape tag folded badge table image legend);

my $NEXT = qr/[\x80-\xbf]/;
my $UTF8 = qr/[\xc2-\xdf]$NEXT | (?:\xe0[\xa0-\xbf] | \xed[\x80-\x9f] | [\xe1-\xec\xee\xef]$NEXT)$NEXT | (?:\xf0[\x90-\xbf] | [\xf1-\xf3]$NEXT | \xf4[\x80-\x8f])$NEXT$NEXT/x;

sub escape {
    my ($text) = @_;
    return $$text if ref $text;
    $text = ($text // '') =~ s{($UTF8)|[\x80-\xff]}{$1 // "\xef\xbf\xbd"}ger;
    $text =~ s/(α|τ) = /$1\xc2\xa0=\xc2\xa0/g;
    return $text =~ s/[\x00-\x08\x0b-\x1f\x7f]/?/gr =~ s/([&<>"])/'&#' . ord($1) . ';'/ger;
}

sub tag { my ($tag, @content) = @_; return \("<$tag>" . join('', map { escape($_) } @content) . '</' . $tag =~ s/ .*//sr . ">\n") }
sub folded { my ($summary, @content) = @_; return @content ? tag('details', tag('summary', $summary), @content) : () }
sub badge { my ($word, $text) = @_; return tag('span class="badge ' . ($word =~ s/\W+/-/gr) . '"', $text // $word) }

# Cells know their column, for narrow screens.
sub table {
    my ($class, $head, @rows) = @_;
    my $line = sub { my ($cells) = @_; tag('tr', map { tag('td data-column="' . escape($head->[$_]) . '"', $cells->[$_]) } 0 .. $#$head) };
    return tag('div class=scroll', tag("table class=$class", tag('thead', tag('tr', map { tag('th', $_) } @$head)), tag('tbody', map { $line->($_) } @rows)));
}

sub image {
    my ($results, $file, $words) = @_;
    my $bytes = $file !~ /\.\./ && eval { content_of("$results->{out}/figures/$file") } or return;
    my $source = $file =~ /\.svg\z/ ? 'data:image/svg+xml,' . $bytes =~ s/\s+/ /gr =~ s/([%#"&\x80-\xff])/sprintf '%%%02X', ord $1/ger
        : 'data:image/png;base64,' . base64_of($bytes);
    return \('<img loading=lazy alt="' . escape($words) . "\" src=\"$source\">");
}

my %DASHES = (1 => 'none', 2 => '6 4', 3 => '2 3', 4 => '8 3 2 3', 5 => '8 3 2 3 2 3');
my %MARKS = (4 => 'M-3-3h6v6h-6z', 6 => 'M-3 0a3 3 0 1 0 6 0a3 3 0 1 0-6 0', 8 => 'M0-4l4 6h-8z', 10 => 'M0 4l4-6h-8z', 12 => 'M0-4l4 4l-4 4l-4-4z',
    14 => 'M0 4l-3.8-2.8l1.4-4.4h4.8l1.4 4.4z');

# Of [LABEL, COLOUR, DASH, MARK], with gnuplot's numbers: 0 is none, and an odd mark is filled.
sub legend {
    my @entries = grep { "@$_[ 1 .. $#$_ ]" =~ /\A#[0-9A-F]{6} [0-5] [0-9]{1,2}\z/ } @_ or return;
    my $sample = sub {
        my (undef, $colour, $dash, $mark) = @_;
        my $shape = $MARKS{ $mark - $mark % 2 };
        return \(qq(<svg viewBox="-16 -6 32 12" stroke="$colour">) . ($dash ? qq(<path d="M-16 0h32" stroke-width="1.6" stroke-dasharray="$DASHES{$dash}"/>) : '')
            . ($shape ? qq(<path d="$shape" fill=") . ($mark % 2 ? $colour : 'none') . '"/>' : '') . '</svg>');
    };
    return tag('div class=legend', map { tag('span', $sample->(@$_), $_->[0]) } @entries);
}

1;
