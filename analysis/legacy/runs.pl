#!/usr/bin/env perl
# runs.pl ORW FOLDER - the runs in FOLDER that have a run file, as a table; complete is one that has its final policy, or that was published: its
# tables stand in the run file's place (scripts/beside-published.sh). What a run is, `ORW export --provenance` tells. On stderr a line for each folder that holds none, and for each run that was made with other settings than the
# others, beyond what its group sets: no figure could show both. Those moved aside (NAME.replaced-N) and those of base models are passed over.
use strict;
use warnings;
use FindBin;
use lib "$FindBin::Bin/perl", "$FindBin::Bin/../lib";
use Orw::Runs qw(is_folder run_of conditions_of odd_ones);
use Orw::Text qw(quoted);
use Repro::Tool qw(exported);

die "usage: runs.pl ORW FOLDER\n" unless @ARGV == 2;
my ($orw, $folder) = @ARGV;

# (provenance, undef) or (undef, why not).
sub provenance {
    my ($file) = @_;
    my ($done, $said) = exported($orw, '--provenance', $file);
    my @lines = split /\n/, $said;
    return (undef, $lines[-1] // "$orw failed") unless $done;
    return ({ map { s/\\n/\n/gr =~ /\A([^\t]*)\t(.*)\z/s } @lines }, undef);
}

my (@runs, %odd);
print "# name\tmethod\talpha\tseed\tcomplete\n";
opendir my $listing, $folder or exit 0;
for my $name (sort readdir $listing) {
    my $published = !-f "$folder/$name/run.h5" && -f "$folder/$name/provenance.tsv";
    next if $name eq 'base' || $name =~ /\.replaced-[0-9]+\z/ || !(-f "$folder/$name/run.h5" || $published);
    my ($about, $why, $run) = is_folder($name) ? provenance("$folder/$name" . ($published ? '' : '/run.h5')) : (undef, $Orw::Runs::EXPECTED_FOLDER);
    next if $about && ($about->{'run.setting'} // '') eq 'base';
    $run = run_of($name, @$about{qw(run.setting run.alpha run.seed)}) if $about;
    if ($run) {
        push @runs, { %$run, %{ conditions_of($about) }, called => $about->{'run.name'}, complete => $published || -f "$folder/$name/policy.h5" ? 'yes' : 'no' };
    } else {
        print STDERR 'skipped run ' . quoted($name) . ': ' . ($why // $Orw::Runs::EXPECTED) . "\n";
    }
}
# A copy of a run's folder is no further seed: what is complete stays, and of that what still has its own name.
my %place;
for my $run (sort { $b->{complete} cmp $a->{complete} || ($b->{called} eq $b->{name}) <=> ($a->{called} eq $a->{name}) } grep { defined $_->{called} } @runs) {
    my $known = $place{ $run->{called} } //= $run;
    next if $known == $run;
    print STDERR 'skipped run ' . quoted($run->{name}) . ': it is ' . quoted($known->{name}) . " again\n";
    $odd{ $run->{name} } = 1;
}
@runs = grep { !$odd{ $_->{name} } } @runs;
my ($shown) = -f "$folder/base/run.h5" ? provenance("$folder/base/run.h5") : ();
my ($base) = ($shown->{'run.from'} // '') =~ /^base = (.*)/m;
for my $run (odd_ones($base, grep { $_->{complete} eq 'yes' } @runs)) {
    my @keys = @{ $run->{differs} };
    print STDERR 'skipped run ' . quoted($run->{name}) . ": made with other settings than the others: "
        . join(', ', @keys > 4 ? (@keys[ 0 .. 3 ], '...') : @keys) . "\n";
    $odd{ $run->{name} } = 1;
}
print join("\t", @$_{qw(name method alpha seed complete)}), "\n" for grep { !$odd{ $_->{name} } } @runs;
