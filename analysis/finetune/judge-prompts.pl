#!/usr/bin/env perl
# judge-prompts.pl ORW BASE.h5 POLICY.h5 SAMPLES.h5 - do photographs show what their prompts say? A row per prompt of SAMPLES: the share of its
# samples that show the thing, and that are right in all. Then the share that would be right for it among all samples of BASE, and among all of
# POLICY, whatever they were drawn for: that is chance, what a policy gets that has learnt the pictures and ignores the prompt.
# DINOv2 names the thing. Colour and ground are read from the pixels, since no second image-text model is at hand.
use strict;
use warnings;
use File::Temp qw(tempdir);
use List::Util qw(max min);

my %THING = (car => 'automobile', map { $_ => $_ } qw(airplane bird cat deer dog frog horse ship truck));
# Of hue in degrees, saturation and value.
my %COLOUR = (
    red => sub { ($_[0] < 20 || $_[0] > 335) && $_[1] > 0.5 && $_[2] > 0.25 },
    blue => sub { $_[0] > 190 && $_[0] < 260 && $_[1] > 0.35 && $_[2] > 0.15 },
    brown => sub { $_[0] < 45 && $_[1] > 0.3 && $_[2] > 0.15 && $_[2] < 0.85 },
    white => sub { $_[1] < 0.25 && $_[2] > 0.65 },
    black => sub { $_[2] < 0.22 });
my $GRASS = sub { $_[0] > 50 && $_[0] < 160 && $_[1] > 0.2 && $_[2] > 0.15 };
my ($COLOURED, $GRASSY) = (0.2, 0.4); # shares of the middle of a picture, and of its lowest quarter

sub fail { print STDERR "judge-prompts.pl: $_[0]\n"; exit 2 }

fail('expected ORW BASE.h5 POLICY.h5 SAMPLES.h5') if @ARGV != 4;
my ($orw, @files) = @ARGV;
my $scratch = tempdir(CLEANUP => 1);
my %read;
my ($base, $policy, $samples) = map { $read{$_} //= [ samples_of($_) ] } @files;
my (%of, @prompts);
for my $sample (@$samples) {
    my $prompt = $sample->{prompt} // fail('found samples without prompts, expected those of a model that takes some');
    push @prompts, $prompt unless $of{$prompt};
    push @{ $of{$prompt} }, $sample;
}
my @rows = map { [ $_, scalar @{ $of{$_} }, share(\&shows_thing, $_, $of{$_}), share(\&is_right, $_, $of{$_}), share(\&is_right, $_, $base), share(\&is_right, $_, $policy) ] } @prompts;
print "# prompt\tcount\tthing\tright\tbase\tchance\n", map { join("\t", @$_) . "\n" } @rows;

# The rows that a command prints, split at tabs. What else it says is of interest only if it fails.
sub rows_of {
    open my $pipe, '-|', 'sh', '-c', '"$@" 2> "$0"', "$scratch/said", $orw, @_ or fail("sh: $!, expected to run $orw");
    my @lines = grep { !/^#/ } <$pipe>;
    if (!close $pipe) {
        open my $said, '<', "$scratch/said" or fail("$orw $_[0] failed");
        fail(((<$said>)[-1] // "$orw $_[0] failed") =~ s/^orw: error: |\n//gr);
    }
    chomp @lines;
    return map { [ split /\t/ ] } @lines;
}

sub samples_of {
    my ($file) = @_;
    my @things = map { $_->[2] } rows_of('judge', $file, '--each', '--probe', 'cifar10');
    my @prompts = map { $_->[1] } rows_of('grid', $file, "$scratch/sheet.png", '--count', scalar @things);
    unlink "$scratch/pixels.npy";
    rows_of('export', '--images', "$scratch/pixels.npy", $file);
    open my $npy, '<:raw', "$scratch/pixels.npy" or fail("$file: $!, expected its pixels");
    my $bytes = do { local $/; <$npy> };
    my ($height, $width) = $bytes =~ /'shape': \(\d+, (\d+), (\d+), 3\)/ or fail("$file: found no pictures in colour, expected some");
    my $size = 3 * $height * $width;
    return map { +{ thing => $things[$_], prompt => $prompts[$_], height => $height, width => $width,
        pixels => substr $bytes, ($_ - @things) * $size, $size } } 0 .. $#things;
}

sub hsv {
    my ($r, $g, $b) = map { $_ / 255 } @_;
    my $value = max($r, $g, $b);
    my $range = $value - min($r, $g, $b) or return (0, 0, $value);
    my $sixths = $value == $r ? ($g - $b) / $range : $value == $g ? 2 + ($b - $r) / $range : 4 + ($r - $g) / $range;
    return (60 * ($sixths < 0 ? $sixths + 6 : $sixths), $range / $value, $value);
}

# The share of a part of the picture, given as shares of its height and width, whose pixels pass a test.
sub covered {
    my ($sample, $test, $top, $bottom, $left, $right) = @_;
    my ($height, $width, $all, $passed) = (@$sample{qw(height width)}, 0, 0);
    for my $y ($top * $height .. $bottom * $height - 1) {
        for my $x ($left * $width .. $right * $width - 1) {
            $all++;
            $passed++ if $test->(hsv(unpack 'C3', substr $sample->{pixels}, 3 * ($y * $width + $x), 3));
        }
    }
    return $all ? $passed / $all : 0;
}

sub shows_thing {
    my ($prompt, $sample) = @_;
    my @things = grep { defined } @THING{ split /\W+/, lc $prompt };
    fail("'$prompt': expected one of " . join ', ', sort keys %THING) unless @things == 1;
    return $sample->{thing} eq $things[0];
}

sub is_right {
    my ($prompt, $sample) = @_;
    return 0 unless shows_thing($prompt, $sample);
    for my $word (split /\W+/, lc $prompt) {
        return 0 if $COLOUR{$word} && covered($sample, $COLOUR{$word}, 0.25, 0.75, 0.25, 0.75) < $COLOURED;
        return 0 if $word eq 'grass' && covered($sample, $GRASS, 0.75, 1, 0, 1) < $GRASSY;
    }
    return 1;
}

sub share {
    my ($test, $prompt, $samples) = @_;
    return sprintf '%.4g', (grep { $test->($prompt, $_) } @$samples) / @$samples;
}
