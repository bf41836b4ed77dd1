#!/usr/bin/env perl
# published.pl DIR - the README.md of the published results in DIR, from their verdicts.tsv.
# published.pl --table DIR - the short table of the profile `evidence`, for the project's README.
use strict;
use warnings;
use FindBin;
use lib "$FindBin::RealBin/lib";
use List::Util qw(uniq);
use Repro::Table qw(names_in read_table);
use Repro::Words qw(hacking_words verdict_words);

my $short = @ARGV && $ARGV[0] eq '--table' && shift;
my ($folder) = @ARGV;

sub cell { return $_[0] =~ s/([\\`*_\[\]<>|])/\\$1/gr =~ s/\A-\z/–/r }
sub line { return print '| ', join(' | ', @_), " |\n" }
sub head { line(@_); return print '|---' x @_, "|\n" }
sub verdict { my ($row) = @_; return '**' . verdict_words($row) . '**' . ($row->{changes} eq '-' ? '' : ($row->{verdict} =~ /changes/ ? ': ' : ', with ') . cell($row->{changes})) }
sub verdicts_of { return read_table("$folder/$_[0]/verdicts.tsv", qw(claim title paper here verdict changes beside hacking drift budget experiment)) }

sub not_run {
    my %judged = map { $_->{claim} => 1 } @_;
    return grep { !$judged{ $_->{id} } } read_table("$FindBin::RealBin/paper/claims.tsv", qw(id title paper));
}

# The experiment's page names the changed settings. The numbers in the row do not show the judge's checks.
sub short_verdict {
    my ($row) = @_;
    my %judge = (possible => '; the judge rejects the samples', undecided => '; the judge is undecided');
    return '**' . verdict_words($row) . '**' . ($row->{changes} ne '-' && $row->{verdict} !~ /changes/ ? ' at changed settings' : '') . ($judge{ $row->{hacking} } // '');
}

# A row per claim and model, by the claims' numbers. Further rows of a claim repeat only its number, and the paper's value if that is another.
sub short_table {
    my @rows = verdicts_of('evidence');
    my %model = map { $_->{name} => "[$_->{model}]($_->{page})" } read_table("$FindBin::RealBin/experiments.tsv", qw(name model page));
    my @claims = sort { substr($a->{id}, 1) <=> substr($b->{id}, 1) } read_table("$FindBin::RealBin/paper/claims.tsv", qw(id title paper));
    head('claim', 'the paper', 'model', 'here', 'verdict');
    for my $claim (@claims) {
        my ($name, $above) = (cell("$claim->{id} $claim->{title}"), '');
        my @results = grep { $_->{claim} eq $claim->{id} } @rows or line($name, cell($claim->{paper}), '', '', 'not run');
        for my $row (@results) {
            line($name, $row->{paper} eq $above ? '' : cell($row->{paper}), $model{ $row->{experiment} } // cell($row->{experiment}), cell($row->{here}), short_verdict($row));
            ($name, $above) = ($claim->{id}, $row->{paper});
        }
    }
    return;
}

sub profile {
    my ($profile) = @_;
    my @rows = verdicts_of($profile);
    print "\n## $profile\n\n";
    head('claim', 'the paper', 'here', 'verdict', 'reward hacking', 'sample quality', 'model and budget');
    line(cell(join ' ', uniq @$_{qw(claim title)}), (map { cell($_) } @$_{qw(paper here)}), verdict($_) . ($_->{beside} eq '-' ? '' : cell("; $_->{beside}")),
        cell(hacking_words($_)), cell($_->{drift}), "`$_->{experiment}`: " . cell($_->{budget})) for @rows;
    my @missing = map { $_->{id} } not_run(@rows);
    print "\n", @missing ? 'Not run: ' . join(', ', @missing) . '. ' : '', "[claims.tsv]($profile/claims.tsv) has every check. ",
        "`$profile/EXPERIMENT.tar.gz` holds the evaluations, configuration and commit of every run, and `$profile/samples` one seed of most settings. ",
        "[times.tsv]($profile/times.tsv) has the wall-clock times.\n";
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
