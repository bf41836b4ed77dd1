package Repro::Version;

# Which version of the rules judges a folder of results. Versions 1 to 4 are those of analysis/legacy.

use strict;
use warnings;
use Exporter 'import';
use Repro::Export qw(experiments_in);
use Repro::Table qw(content_of names_in read_table);
use Repro::Tool qw(exported);
our @EXPORT_OK = qw(is_current names_current);

# Does the folder's rules.txt name the current version?
sub names_current { return -f "$_[0]/rules.txt" && content_of("$_[0]/rules.txt") =~ /\A\W*${\ Repro::Export::RULES}\s*\z/ }

# Files of the releases up to 0.2.0 name no version in their provenance.
sub is_recent {
    my ($orw, $results) = @_;
    my $kept = "$results/runs/base/provenance.tsv"; # by scripts/dev/run-pending.sh
    return 1 if -f $kept && content_of($kept) =~ /^version\t/m;
    my @files = grep { -f } "$results/results/run.h5", map { "$results/runs/$_/run.h5" } grep { !/\.replaced-/ } names_in("$results/runs");
    my @bases = grep { m{/runs/base[^/]*/run\.h5\z} } @files;
    for my $file (@bases, @files) {
        my ($done, $said) = exported($orw, '--provenance', $file);
        return 1 if $done && $said =~ /^version\t/m;
        return 0 if $done && (!@bases || $file eq $bases[-1]);
    }
    return 0;
}

# Older profiles, published tables of older rules, and results that a release up to 0.2.0 made keep the older rules.
sub is_current {
    my ($home, $orw, $out, $profile) = @_;
    my @experiments = experiments_in($out);
    return scalar grep { names_current("$out/figures/data/$_") } names_in("$out/figures/data") unless @experiments;
    return 0 if grep { $_->{name} eq $profile && $_->{rules} ne Repro::Export::RULES && !grep { -f "$out/$_/experiment.tsv" } @experiments } read_table("$home/../experiments/profiles.tsv", qw(name rules));
    my @published = grep { -f "$out/$_/published/rules.txt" } @experiments;
    return !grep { !names_current("$out/$_/published") } @published if @published;
    return scalar grep { is_recent($orw, "$out/$_") } @experiments;
}

1;
