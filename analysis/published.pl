#!/usr/bin/env perl
# published.pl DIR - the README.md of the published results in DIR, from their verdicts.tsv.
# published.pl --table DIR - the short table of the profile `evidence`, for the project's README.
use strict;
use warnings;
use FindBin;
use lib "$FindBin::RealBin/lib";
use List::Util qw(sum0 uniq);
use Repro::Table qw(names_in number read_table);

my $short = @ARGV && $ARGV[0] eq '--table' && shift;
my ($folder) = @ARGV;

sub cell { return $_[0] =~ s/([\\`*_\[\]<>|])/\\$1/gr =~ s/\A-\z/–/r }
sub line { return print '| ', join(' | ', @_), " |\n" }
sub head { line(@_); return print '|---' x @_, "|\n" }
sub verdict { my ($row) = @_; return "**$row->{verdict}**" . ($row->{changes} eq '-' ? '' : ($row->{verdict} =~ /changes/ ? ': ' : ', with ') . cell($row->{changes})) }
sub verdicts_of { return read_table("$folder/$_[0]/verdicts.tsv", qw(claim title paper here verdict changes beside hacking drift budget experiment)) }

sub not_run {
    my %judged = map { $_->{claim} => 1 } @_;
    return grep { !$judged{ $_->{id} } } read_table("$FindBin::RealBin/paper/claims.tsv", qw(id title paper));
}

# Further models of a claim stand on the page of the published results.
sub short_table {
    my @rows = verdicts_of('evidence');
    my %seen;
    head('claim', 'the paper', 'here', 'verdict');
    line((map { cell($_) } @$_{qw(title paper here)}), verdict($_)) for grep { !$seen{ $_->{claim} }++ } @rows;
    line((map { cell($_) } @$_{qw(title paper)}), '', 'not run') for not_run(@rows);
    return;
}

sub profile {
    my ($profile) = @_;
    my @rows = verdicts_of($profile);
    my $seconds = sum0 map { (number($_->{ranks}) // 0) * (number($_->{seconds}) // 0) } read_table("$folder/$profile/times.tsv", qw(ranks seconds));
    print "\n## $profile\n\n";
    head('claim', 'the paper', 'here', 'verdict', 'reward hacking', 'drift from real images', 'model and budget');
    line(cell("$_->{claim} $_->{title}"), (map { cell($_) } @$_{qw(paper here)}), verdict($_) . ($_->{beside} eq '-' ? '' : cell("; $_->{beside}")),
        (map { cell($_) } @$_{qw(hacking drift)}), "`$_->{experiment}`: " . cell($_->{budget})) for @rows;
    my @missing = map { $_->{id} } not_run(@rows);
    print "\n", @missing ? 'Not run: ' . join(', ', @missing) . '. ' : '', "[claims.tsv]($profile/claims.tsv) has every check. ",
        "`$profile/EXPERIMENT.tar.gz` holds the evaluations, configuration and commit of every run, and `$profile/samples` one seed per setting. ",
        sprintf("The runs took %.1f core-hours by the clock, beside other work.\n", $seconds / 3600);
    return;
}

sub page {
    print "# Published results\n\n<!-- written by scripts/dev/publish-results.sh: do not edit -->\n\n",
        "`./reproduce.sh verify` recomputes these verdicts by [the rules](../../docs/results.md#verdicts); ",
        "`./reproduce.sh figures --published --profile NAME` draws a profile's figures and report.\n";
    profile($_) for grep { -f "$folder/$_/verdicts.tsv" } uniq 'evidence', names_in($folder);
    print "\n## Older profiles\n\nShort runs, the control variate and other methods are on [a page of their own](older.md), judged by older rules.\n" if -f "$folder/older.md";
    return;
}

eval {
    die "found '@ARGV', expected the folder of published results\n" unless @ARGV == 1 && -d $folder;
    $short ? short_table() : page();
    1;
} or do {
    print STDERR "published.pl: $@";
    exit 2;
};
