package Orw::Rules;

# Versions of the rules that verdicts are made by. A version is frozen: a change to a bound or a test is a new version, and the
# old one stays for the tables that were published under it.
#
# Version 1.
#
# - C1 †: At α = 0, 0.3 and 0.8 the reward rises to 0.88, from a start whose interval reaches down to 0.50.
# - C2 †: At the largest τ with these α: at α = 0 one digit has 0.90 of the samples; entropy rises with α; the judge's even share rises to
#   0.88.
# - C3: Over six or more α, reward falls from each to the next and stays above the base model's.
# - C4: Both velocity distances and sliced W2 fall likewise, to 0.10 of their value at α = 0.
# - C5: At α = 0 the bytes above a blank image's fall to 0.10, and 0.90 of the samples are nearly blank.
# - C6: The score rises and half the wrong samples become right, both ending above a control without reward. The largest α keeps over half
#   the rise of α = 0, not all, and more pixel variance.
# - C7: At α = 0 online beats offline for equally many samples.
# - C8: ORW at the largest α outscores every RAFT and ReFT setting, and has more variance within a prompt than at α = 0.
# - C9, C10, C13: Half the wrong samples become right: on seen and held-out prompts; under three rewards; on coloured cubes.
# - C11: The theorems' checks hold.
# - C12: τ = 0 moves the reward by at most 0.05; others reach 0.88. The smallest leaves each even digit 0.05. The largest gives one digit
#   0.80, and leads after an eighth of the updates.
#
# Image checks compare with the base model. Distances are squared Fréchet distances in the judge's features. 95% of rewards must be finite.
#
# - digits: Confidence falls by at most 0.03; distance to real even digits falls; a quarter of the pixel variance stays. A claimed collapse
#   needs the confidence alone.
# - compression, α ≥ 0.5: The share classified with confidence ≥ 0.9 falls by at most 0.05. Distance to real images with equally small files
#   (else to all) at most triples.
# - steering: Distance to real images of the named class falls; half the pixel variance stays.
# - text and image: Both objects appear in 0.85 of the samples; a quarter of the pixel variance stays.
#
# A run has converged if its last quarter moves the reward by under a quarter of the base rewards' deviation.
#
# Version 2.
#
# Version 1 flatters: any even digits are nearer to real even digits than a base model that draws odd ones too. Version 2 adds:
#
# - Digits and steering. The distance to real images with the samples' own class shares at most triples (orw alike, on 100 or more final
#   samples). A claimed collapse is exempt.
# - C6 compares the paper's α = 1 with 0, and measures variety among the samples judged right.
# - C7 counts every scored image, and takes offline's best of two or more τ.
#
# The bound of three is compression's. It catches blurred digits: 256 samples of the model digits are at 0.16, but at 0.70 with four Euler
# steps and 2.04 with two
# (orw sample, then orw alike FILE --dataset mnist:test --judge mnist-classifier_b). It catches scribbles, too.
#
# The published runs of standard are judged by version 1. They lack the final samples, α = 1 and offline's second τ, so version 2 gives C1,
# C6 and C7 only partly.
#
# Versions 3 and 4.
#
# In version 3, C8 is not tested without runs of RAFT and ReFT, and C10 without all three rewards. Version 4 adds two image checks:
#
# - Text and image. The distance to real scenes at most triples. These are weighted to show the same objects in the same arrangements as the
#   samples, as the judge reads both.
# - Compression, α ≥ 0.5. The share of nearly blank samples rises by at most 0.05, since a classifier names blank images with confidence,
#   too.
#
# Where DINOv2 judges steering (evaluate.metrics = dino with experiment.judge = none), C6 has these rules instead:
#
# - At α = 0 and 1 the reward and the share judged right rise, and that share ends above the control's. At α = 0 it ends above offline's,
#   and at 0.9 or more.
# - α = 1 keeps over half the rise in that share, and has more variety among the samples judged right.
# - Image checks: the share that DINOv2 classifies with p ≥ 0.9 falls by at most 0.1, and half the pixel variance stays.

use strict;
use warnings;
use Exporter 'import';
use Orw::Tables qw(lines_of);
use Orw::Text qw(quoted);
our @EXPORT_OK = qw(NEWEST since version_named version_of mark);

use constant NEWEST => 4;
our $IN_FORCE = NEWEST;

# By version: claims whose rule was written or changed when results were known, as [the first seed that had not been run by then, the mark].
my $LATER = 'the rule was written after the results of these seeds';
my %AFTER = (
    1 => { C1 => [ 1001, 'the bound on the start was changed after the results' ], C2 => [ 1001, 'the temperature was chosen after the results' ] },
    2 => { map { $_ => [ 1001, $LATER ] } qw(C1 C2 C6 C7 C12) });
$AFTER{3} = $AFTER{2}; # it only withholds verdicts
$AFTER{4} = { %{ $AFTER{3} }, map { $_ => [ 2001, $LATER ] } qw(C3 C8 C9 C10 C13) };

sub since { return $IN_FORCE >= $_[0] }

# Dies with one line where TEXT, found at WHERE, is no version that this code has.
sub version_named {
    my ($text, $where) = @_;
    return $text if $AFTER{$text};
    die "$where: found version " . quoted($text) . ' of the rules, expected 1 to ' . NEWEST . ", which this analysis has\n";
}

# Published tables name their version; all others are judged by the newest.
sub version_of {
    my ($data) = @_;
    return NEWEST unless -e "$data/rules.txt";
    return version_named(join(' ', @{ lines_of("$data/rules.txt") || [] }), $data =~ s{.*/}{}sr . '/rules.txt');
}

# What a verdict on these seeds has to be marked with, or undef.
sub mark {
    my ($claim, @seeds) = @_;
    my ($fresh, $mark) = @{ $AFTER{$IN_FORCE}{$claim} || [0] };
    return (grep { $_ < $fresh } @seeds) ? $mark : undef;
}

1;
