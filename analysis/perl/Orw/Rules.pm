package Orw::Rules;

# Versions of the rules that verdicts are made by (docs/results.md). A version is frozen: a change to a bound or a test is a new version, and the
# old one stays for the tables that were published under it.

use strict;
use warnings;
use Exporter 'import';
use Orw::Tables qw(lines_of);
use Orw::Text qw(quoted);
our @EXPORT_OK = qw(NEWEST since version_named version_of mark);

use constant NEWEST => 3;
our $IN_FORCE = NEWEST;
our $FRESH = 1001; # no run with this seed or a later one had been made when versions 1 and 2 were frozen

# By version: claims whose rule was written or changed when results of the earlier seeds were known.
my %AFTER = (
    1 => { C1 => 'the bound on the start was changed after the results', C2 => 'the temperature was chosen after the results' },
    2 => { map { $_ => 'the rule was written after the results of these seeds' } qw(C1 C2 C6 C7 C12) });
$AFTER{3} = $AFTER{2}; # it only withholds verdicts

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
    return (grep { $_ < $FRESH } @seeds) ? $AFTER{$IN_FORCE}{$claim} : undef;
}

1;
