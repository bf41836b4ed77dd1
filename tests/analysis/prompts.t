#!/bin/sh
# prompts.t - the judge of prompts, on pictures of known colours.
exec perl - <<'END'
use strict;
use warnings;
use Test::More;

sub append { my ($path, @rows) = @_; open my $file, '>>', $path or die "$path: $!"; print {$file} map { join("\t", @$_) . "\n" } @rows }

# In place of the tool: a file has a line for each sample of 8 x 8 pixels, with its prompt, its class, and the colours of its middle and its edge.
append('orw', [ <<'TOOL' ]);
#!/usr/bin/env perl
my ($command) = @ARGV;
open my $file, '<', $ARGV[ $command eq 'export' ? 3 : 1 ] or die "orw: error: no such file\n";
my @samples = map { chomp; [ split /\t/ ] } <$file>;
print map { $command eq 'judge' ? "file\t0\t$_->[1]\t1\n" : "0\t$_->[0]\n" } @samples;
exit unless $command eq 'export';
open my $npy, '>', $ARGV[2];
print {$npy} "{'shape': (" . @samples . ", 8, 8, 3), }\n";
for my $s (@samples) { print {$npy} pack 'H6', $s->[ $_ % 8 > 1 && $_ % 8 < 6 && $_ > 15 && $_ < 48 ? 2 : 3 ] for 0 .. 63 }
TOOL
chmod 0755, 'orw';
append('base', [qw(- automobile 2030c0 d02020)], [qw(- automobile d02020 808080)]);
append('policy', [ 'a red car', qw(automobile d02020 808080) ], [ 'a red car', qw(automobile 2030c0 d02020) ], [ 'a red car', qw(truck d02020 808080) ],
    [ 'a red car', qw(automobile c01030 40a030) ], [ 'a white horse on grass', qw(horse f0f0f0 40a030) ], [ 'a white horse on grass', qw(horse f0f0f0 808080) ],
    [ 'a white horse on grass', qw(horse 804010 40a030) ], [ 'a white horse on grass', qw(horse 101010 40a030) ]);
append('other', [ 'a brown horse', qw(horse 804010 808080) ], [ 'a black horse', qw(horse 804010 101010) ], [ 'a blue car', qw(automobile 2030c0 808080) ]);
append('strange', [ 'a banana', qw(frog 000000 000000) ]);
sub judged { my $said = `"$ENV{ORW_ROOT}/analysis/finetune/judge-prompts.pl" ./orw base policy $_[0] 2>&1`; return ($? >> 8) . ' ' . $said =~ s/^#.*\n//r =~ tr/\t\n/ ;/r }
is(judged('policy'), '0 a red car 4 0.75 0.5 0.5 0.25;a white horse on grass 4 1 0.25 0 0.125;', 'thing, colour and ground must all be right');
is(judged('other'), '0 a brown horse 1 1 1 0 0.125;a black horse 1 1 0 0 0.125;a blue car 1 1 1 0.5 0.125;', "chance is that of the policy's own pictures");
like(judged('strange'), qr/^2 judge-prompts.pl: 'a banana': expected one of[^;]*;$/, 'a prompt that names no class');
is(judged('missing'), '2 judge-prompts.pl: no such file;', "the tool's error");
done_testing;
END
