#!/usr/bin/env perl
# svg.pl FILE.svg [SHEET.png...] - shortens a drawing of gnuplot's, as lib/Repro/Svg.pm describes.
use strict;
use warnings;
use Cwd qw(abs_path);
BEGIN { unshift @INC, abs_path(__FILE__) =~ s{[^/]*\z}{lib}r }
use Repro::Svg qw(shorten_svg);

die "svg.pl: found no file, expected FILE.svg [SHEET.png...]\n" unless @ARGV;
shorten_svg(@ARGV);
