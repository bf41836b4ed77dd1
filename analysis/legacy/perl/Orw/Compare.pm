package Orw::Compare;

# A number of ours beside the published one, and whether the two agree: by Student's test for two groups of runs with one standard deviation, at
# 95 %. So a single run is held against what runs of the other side differ by. Where neither side has an interval nothing is said.

use strict;
use warnings;
use Exporter 'import';
use Orw::Losses qw(LOSSES);
use Orw::Tables qw(lines_of read_list number tables_below t_value);
use Orw::Text qw(warning);
our @EXPORT_OK = qw(tables_alone published_profiles evidence_profiles published_tables published_rows published_claims published_verdicts is_side_study tests_loss agreement COLUMNS);

our @PROFILES = qw(paper large variate standard plain ddpm photographs dogs trucks prompts cubes quick methods tuned rates drift controls fashion smoke); # the best evidence first
use constant COLUMNS => qw(claim quantity setting paper ours low high n verdict dataset profile published published_low published_high
    agreement experiment rules paper_loss control_variate mark);
my $FIRST_COLUMNS = 15;                         # of the first release, whose rules are version 1
my $ROUNDING = 5e-4;                            # numbers are printed with four digits

# Profiles with a table of claims in the folder of published results, the best first.
sub published_profiles { my ($folder) = @_; return grep { -f "$folder/$_/claims.tsv" } @PROFILES }

# Whether a profile was published without figures: numbers to hold one's own against, no evidence.
sub tables_alone {
    my ($folder, $profile) = @_;
    return -f "$folder/$profile/tables-alone.txt" || -d "$folder/$profile/figures/data" && !grep { -d && !m{/data\z} } glob "\Q$folder\E/$profile/figures/*";
}

sub evidence_profiles { my ($folder) = @_; return grep { !tables_alone($folder, $_) } published_profiles($folder) }

# A folder with the tables of a published profile, a folder per experiment (scripts/published.sh). It lasts as long as the process.
sub published_tables {
    my ($profile) = @_;
    return "$profile/figures/data" if -d "$profile/figures/data";
    require File::Temp;
    my $tables = File::Temp::tempdir(CLEANUP => 1);
    for my $archive (grep { /\.tar\.gz\z/ } tables_below($profile, '*')) {
        system('tar', '-xzm', '--no-same-owner', '--force-local', '-f', $archive, '-C', $tables) == 0 or warning("$archive: not read: cannot be unpacked");
    }
    return $tables;
}

# The lines of a table of claims, each by COLUMNS.
sub published_rows {
    my ($file) = @_;
    my $first = ((lines_of($file) || [])->[0] // '') =~ /\tagreement\z/;
    my $table = read_list($file, $first ? (COLUMNS)[ 0 .. $FIRST_COLUMNS - 1 ] : COLUMNS) or return;
    return map { my %row; @row{ (COLUMNS) } = (@$_, '-', 1, 'unknown', 'unknown', '-'); \%row } @{ $table->{rows} };
}

# The same by "claim|quantity|setting|dataset".
sub published_claims { return { map { join('|', @$_{qw(claim quantity setting dataset)}) => $_ } published_rows($_[0]) } }

# Profiles that compare methods or settings: they decide no claim.
sub is_side_study { return $_[0] =~ /\A(?:methods|tuned|rates|controls|fashion)\z/ }

# Whether the line of a whole claim has a verdict for a loss.
sub tests_loss { my ($row, $loss) = @_; return $row->{$loss} !~ /\A(?:not tested|unknown)\z/ }

# The lines of whole claims as { LOSS => line }, for each loss from the best profile that tests it: by "claim|dataset", by "claim|experiment" on
# whatever data set, and by the claim alone. A side study counts only where no other profile has the claim.
sub published_verdicts {
    my ($folder) = @_;
    my %verdicts;
    for my $profile (evidence_profiles($folder)) {
        my $here = published_claims("$folder/$profile/claims.tsv");
        for my $row (map { $here->{$_} } sort keys %$here) {
            next if $row->{quantity} ne 'the whole claim' || !grep { tests_loss($row, $_) } 'verdict', LOSSES;
            for my $key ($row->{claim}, map { "$row->{claim}|$_" } grep { $_ ne '-' } @$row{qw(dataset experiment)}) {
                my $lines = $verdicts{$key} //= { map { $_ => $row } LOSSES };
                next if is_side_study($profile);
                $lines->{$_} = $row for grep { tests_loss($row, $_) && !tests_loss($lines->{$_}, $_) } LOSSES;
            }
        }
    }
    return \%verdicts;
}

# 'agrees', 'differs', or '-' where that cannot be said, of two rows with ours, low, high, n.
sub agreement {
    my ($ours, $theirs) = @_;
    my ($a, $b) = map { number_of($_->{ours}) } $ours, $theirs;
    return '-' unless defined $a && defined $b;
    my ($degrees, $squares, $inverse) = (0, 0, 0);
    for my $side ($ours, $theirs) {
        my ($n, $half) = (number_of($side->{n}) || 1, half_width($side));
        $inverse += 1 / $n;
        next unless defined $half && $n > 1;
        $degrees += $n - 1;
        $squares += ($n - 1) * $n * ($half / t_value($n - 1))**2; # (n - 1) times the variance
    }
    return '-' unless $degrees;
    my $largest = abs $a > abs $b ? abs $a : abs $b;
    return abs($a - $b) <= t_value($degrees) * sqrt($squares / $degrees * $inverse) + 2 * $ROUNDING * $largest ? 'agrees' : 'differs';
}

sub number_of { my ($value) = @_; return defined $value ? number("$value") : undef }

sub half_width {
    my ($row) = @_;
    my ($low, $high) = map { number_of($row->{$_}) } qw(low high);
    return defined $low && defined $high ? ($high - $low) / 2 : undef;
}

1;
