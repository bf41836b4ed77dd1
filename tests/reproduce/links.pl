#!/usr/bin/perl
# links.pl PAGE... - prints every link of these Markdown pages whose file or heading is missing. Addresses with a scheme are not followed.
use strict;
use warnings;
use open qw(:std :encoding(UTF-8));
use File::Basename qw(dirname);

# A page without its blocks of code.
sub prose {
    my ($page) = @_;
    open my $file, '<', $page or die "$page: $!\n";
    local $/;
    return <$file> =~ s/^ *```.*?^ *```//msgr;
}

# The anchors that GitHub makes of a page's headings; a repeated heading gets a number.
sub anchors {
    my ($page) = @_;
    my %seen;
    return map {
        my $anchor = lc($_) =~ s/\]\([^)]*\)//gr =~ s/[^\w -]//gr =~ tr/ /-/r;
        my $before = $seen{$anchor}++;
        $before ? "$anchor-$before" : $anchor;
    } prose($page) =~ /^#+ +(.*?) *$/mg;
}

for my $page (@ARGV) {
    my $text = prose($page) =~ s/`[^`\n]*`//gr;
    for my $link ($text =~ /(?|\]\(([^)\s]+)|\b(?:src|href)="([^"]+)"|^\[[^]\n]+\]: +(\S+))/mg) {
        next if $link =~ /^[a-z]+:/;
        my ($path, $anchor) = split /#/, $link, 2;
        my $target = length $path ? dirname($page) . "/$path" : $page;
        if (!-e $target) { print "$page: $link: no such file\n" }
        elsif (defined $anchor && $target =~ /\.md\z/ && !grep { $_ eq $anchor } anchors($target)) { print "$page: $link: no such heading\n" }
    }
}
