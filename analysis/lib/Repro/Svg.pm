package Repro::Svg;

# Makes a drawing of gnuplot's less than half as long, and the same to look at: without groups that hold nothing, and what SVG means anyway
# left unsaid.

use strict;
use warnings;
use Exporter 'import';
use Repro::Table qw(base64_of content_of write_file);
our @EXPORT_OK = qw(shorten_svg);

# The sheet in place of the image drawn, if both have the same width and height, with which the first 24 bytes of every PNG file end.
sub whole {
    my ($drawn, $sheet) = @_;
    return substr($drawn, 0, 32) eq substr($sheet, 0, 32) ? $sheet : $drawn;
}

# Neighbours of the same style are one group.
sub joined {
    my ($text) = @_;
    my @open;
    $text =~ s{<g\b([^<>]*)>|</g>(?:\s*<g\b([^<>]*)>)?}{
        if (defined $1) { push @open, $1; "<g$1>" }
        elsif (!defined $2) { pop @open; '</g>' }
        elsif ($2 eq $open[-1]) { '' }
        else { $open[-1] = $2; "</g><g$2>" }
    }ge;
    return $text;
}

# shorten_svg(FILE, SHEET...). gnuplot stores each image as one of colours; the PNG files take their places, as they are, in their order,
# but for one that is shown in part.
sub shorten_svg {
    my ($path, @sheets) = @_;
    my $svg = content_of($path);
    $svg =~ s{(?<=data:image/png;base64,)([^'"]*)}{@sheets ? whole("$1", base64_of(content_of(shift @sheets))) : $1}ge;
    $svg =~ s{(<image )}{$1style='image-rendering:pixelated' }g;
    $svg =~ s/ stroke-linecap="butt" stroke-linejoin="miter"| stroke-width="1\.00"| class="gridline"//g;
    $svg =~ s/rgb\( *(\d+), *(\d+), *(\d+)\)/sprintf '#%02X%02X%02X', $1, $2, $3/ge;
    if (my ($family) = $svg =~ / font-family="([^"]*)"/) {
        $svg =~ s/ font-family="\Q$family\E"//g;
        $svg =~ s/<svg\b/<svg font-family="$family"/;
    }
    $svg =~ s{<tspan *>([^<>]*)</tspan>}{$1}g;
    1 while $svg =~ s{<g [^<>]*>\s*</g>\s*}{}g;
    $svg =~ s/\s*\n\s*/\n/g;
    return write_file($path, joined($svg));
}

1;
