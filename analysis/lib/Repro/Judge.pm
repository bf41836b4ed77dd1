package Repro::Judge;

# Step 3 for a whole folder: reads its exported tables, evaluates each experiment's checks, and writes OUT/claims.tsv (every check) and
# OUT/verdicts.tsv (a line per claim and model).

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first uniq);
use Repro::Checks qw(evaluate_row none_fits own_checks read_checks);
use Repro::Export ();
use Repro::Runs qw(read_experiment theory_groups);
use Repro::Table qw(content_of names_in read_pairs read_table users_table write_table);
use Repro::Verdicts qw(verdicts);
use Repro::Words qw(data_set_of runs_of);
our @EXPORT_OK = qw(read_results judge write_verdicts);

# Published tables and users' scripts rely on the places of these columns.
my @CLAIMS = qw(claim quantity setting paper ours low high n verdict dataset profile published published_low published_high agreement experiment
    rules paper_loss control_variate mark case role value test bound);
my @VERDICTS = qw(claim title paper here verdict changes beside hacking drift budget experiment collapse);

# { out, home, profile, claims, quantities, experiments }; HOME is the folder analysis.
sub read_results {
    my ($home, $out, $profile) = @_;
    my @names = grep { /\A[a-z][a-z0-9_-]*\z/ && -d "$out/figures/data/$_" } names_in("$out/figures/data");
    my @claims = read_table("$home/paper/claims.tsv", qw(id experiment title paper));
    my @experiments = map { read_experiment($out, $_) } @names;
    for my $experiment (@experiments) {
        my $name = $experiment->{name};
        # The suite's experiments/DRIVER-VARIANT is judged as its driver is, unless it has checks of its own.
        my $is_variant = $name =~ /-/ && -d "$home/../experiments/$name";
        $experiment->{subject} = $is_variant ? $name =~ s/-.*//r : $name;
        $experiment->{own} = read_pairs("$out/$name/experiment.tsv") if !$is_variant && -f "$out/$name/experiment.tsv";
        # Copies of the user's tables beside the configuration (src/program/own.c), or else what was exported of them.
        $experiment->{tables}{$_} = users_table("$out/$name/experiment.$_.tsv") for grep { -f "$out/$name/experiment.$_.tsv" } qw(checks figures);
        $experiment->{tables}{$_} //= "$out/figures/data/$name/$_.tsv" for grep { -f "$out/figures/data/$name/$_.tsv" } qw(checks figures);
    }
    return { home => $home, out => $out, profile => $profile, claims => \@claims, experiments => \@experiments,
        quantities => { map { $_->{name} => $_ } read_table("$home/quantities.tsv", qw(name words least most)) } };
}

# The names that an experiment's checks may use.
sub known_names {
    my ($results, $experiment) = @_;
    my $suite = "$results->{home}/../experiments";
    my @folders = map { "$suite/$_" } grep { /\A\Q$experiment->{subject}\E(?:-|\z)/ } names_in($suite);
    my @files = map { my $folder = $_; map { "$folder/$_" } grep { /\.conf\z/ } names_in($folder) } @folders;
    my @groups = map { content_of($_) =~ /^\[run\.([\w-]+)\]/mg } @files;
    my @runs = map { $_->{first} } @{ $experiment->{settings} };
    return {
        claims => { map { $_->{id} => 1 } @{ $results->{claims} } },
        columns => { map { $_ => 1 } keys %{ $results->{quantities} }, map { keys %{ $_->{rows}[0] } } @runs },
        groups => { map { $_ => 1 } @groups, $experiment->{name} eq 'theory' ? theory_groups() : (), map { $_->{group} } @runs } };
}

# Verdicts on the claims that the user has named. The paper states no settings for them, and there is nothing to reproduce.
sub own_verdicts {
    my ($experiment, @checks) = @_;
    my %word = (reproduced => 'holds', 'not reproduced' => 'fails', inconclusive => 'inconclusive');
    my @verdicts = map { verdicts($_, [], @checks) } uniq map { $_->{claim} } grep { $_->{own} } @checks;
    $_->{verdict} = $word{ $_->{verdict} } for map { ($_, @{ $_->{cases} }) } @verdicts;
    return map { +{ %$_, experiment => $experiment->{name}, title => $_->{claim} } } @verdicts;
}

# The checks that are part of no verdict, once for each claim that lacks them.
sub without_verdict {
    my ($verdicts, @checks) = @_;
    my (%counted, @left);
    for my $verdict (@$verdicts) { $counted{ $verdict->{claim} }{$_} = 1 for map { @{ $_->{checks} } } @{ $verdict->{cases} } }
    for my $check (grep { $_->{role} ne 'note' } @checks) {
        push @left, map { +{ %$check, claim => $_ } } grep { !$counted{$_}{$check} } @{ $check->{claims} };
    }
    return @left;
}

# Why checks of a user's table have no number, or their case no verdict. Missing runs get one line, since a part of an experiment lacks many.
sub problems_of {
    my ($experiment, @checks) = @_;
    my $left = $experiment->{without_verdict};
    my @unmatched = grep { defined $_->{unmatched} } @checks;
    my ($line, @more) = uniq map { $_->{_line} } @unmatched;
    my @missing = !@unmatched ? () : "$unmatched[0]{_file}: line $line" . (@more ? ' and ' . @more . ' more' : '') . ': not judged: '
        . none_fits($experiment, uniq map { $_->{unmatched} } @unmatched);
    my %has_claim = map { ("$_->{claim}\t$_->{case}" => 1) } grep { $_->{role} eq 'claim' } @$left;
    return (@missing, (map { "$_->{_file}: line $_->{_line}: not judged: $_->{problem}" } grep { $_->{problem} && !defined $_->{unmatched} } @checks),
        map { "$_->{_file}: line $_->{_line}: no verdict on $_->{claim}: the case '$_->{case}' has no row with the role claim" }
            grep { !$has_claim{"$_->{claim}\t$_->{case}"} } @$left);
}

# The paper's experiment whose settings and values apply. The general driver has none, so the suite's finetune-VARIANT takes the claim's.
sub subject_for {
    my ($experiment, $claim) = @_;
    return $experiment->{subject} eq 'finetune' && $experiment->{name} ne 'finetune' ? $claim->{experiment} : $experiment->{subject};
}

# The experiment's verdicts on the paper's claims. The suite's tables serve all profiles, so missing runs are normal there; of a user's table
# every row is accounted for.
sub judge_table {
    my ($results, $experiment, $table, $is_users) = @_;
    my @stated = read_table("$results->{home}/paper/settings.tsv", qw(experiment key stated preset otherwise));
    my $known = known_names($results, $experiment);
    # Every report reads this table, also before the runs that it names are complete: what is missing gets a warning.
    delete @$known{qw(columns groups)} if $table eq ($experiment->{tables}{checks} // '');
    my @checks = map { evaluate_row($experiment, $_, $is_users) } read_checks($table, $known);
    my @verdicts;
    for my $claim (@{ $results->{claims} }) {
        my $subject = subject_for($experiment, $claim);
        my $paper = $claim->{experiment} eq $subject ? $claim->{paper} : 'no value known';
        push @verdicts, map { +{ %$_, experiment => $experiment->{name}, title => $claim->{title}, paper => $paper, place => $claim->{_line} } }
            verdicts($claim->{id}, [ grep { $_->{experiment} eq $subject } @stated ], @checks);
    }
    $experiment->{own_verdicts} = [ own_verdicts($experiment, @checks) ];
    $experiment->{without_verdict} = [ without_verdict([ @verdicts, @{ $experiment->{own_verdicts} } ], @checks) ] if $is_users;
    push @{ $experiment->{warnings} }, uniq $is_users ? problems_of($experiment, @checks)
        : map { "checks are not judged: $_->{problem}" } grep { $_->{ambiguous} } @checks;
    return @verdicts;
}

# Adds { verdicts } to the results, in the order of the paper's claims, and { own_checks, own_verdicts, without_verdict, warnings } to the
# experiments. TABLES: EXPERIMENT => a file of checks in place of the suite's.
sub judge {
    my ($results, %tables) = @_;
    for my $name (sort keys %tables) {
        die "--checks: found '$name', expected an experiment of these results\n" unless grep { $_->{name} eq $name } @{ $results->{experiments} };
    }
    my @verdicts;
    for my $experiment (@{ $results->{experiments} }) {
        my $name = $experiment->{name};
        my @own = $experiment->{own} ? own_checks($experiment, $experiment->{own}{claims} // '') : ();
        @$experiment{qw(own_checks own_verdicts without_verdict)} = (\@own, [], []);
        $experiment->{warnings} = [ uniq map { "experiment.claims: $_->{problem}" } grep { $_->{problem} } @own ];
        my $users = defined $tables{$name} ? users_table($tables{$name}) : $experiment->{tables}{checks};
        my $table = $users // first { -f } map { "$results->{home}/$_/checks.tsv" } $name, $experiment->{subject};
        push @verdicts, judge_table($results, $experiment, $table, $users || !-d "$results->{home}/../experiments/$name") if defined $table;
    }
    my %home = map { $_->{id} => $_->{experiment} } @{ $results->{claims} };
    my $away = sub { $_[0]{experiment} =~ s/-.*//r ne $home{ $_[0]{claim} } };
    $results->{verdicts} = [ sort { $a->{place} <=> $b->{place} || $away->($a) <=> $away->($b) } @verdicts ];
    return;
}

sub check_line {
    my ($check, %more) = @_;
    my %numbers = map { $_->[0] => defined $check->{ $_->[1] } ? sprintf '%.4g', $check->{ $_->[1] } : undef } [ ours => 'mean' ], [ low => 'low' ], [ high => 'high' ];
    my $first = $check->{settings}[0];
    return { %$check, %numbers, verdict => $check->{outcome}, dataset => $first && data_set_of($first->{first}), %more };
}

sub line_of_row {
    my ($check, %more) = @_;
    return check_line($check, %more, rules => Repro::Export::RULES, setting => runs_of($check), paper_loss => $check->{own} ? undef : $check->{outcome});
}

sub lines_of_verdict {
    my ($verdict) = @_;
    my %common = (claim => $verdict->{claim}, experiment => $verdict->{experiment}, rules => Repro::Export::RULES);
    my @checks = grep { $_->{role} ne 'note' } map { @{ $_->{checks} } } @{ $verdict->{cases} };
    return ((map { line_of_row($_, %common) } @checks),
        { %common, quantity => 'the whole claim', setting => 'all', dataset => data_set_of($verdict->{first}), control_variate => 'not run',
            (map { $_ => $verdict->{$_} } qw(n verdict case)), paper_loss => $checks[0]{own} ? undef : $verdict->{verdict} });
}

sub write_verdicts {
    my ($results) = @_;
    my @verdicts = (@{ $results->{verdicts} }, map { @{ $_->{own_verdicts} } } @{ $results->{experiments} });
    my @lines = map { lines_of_verdict($_) } @verdicts;
    my %judged = map { $_->{claim} => 1 } @lines;
    push @lines, map { +{ claim => $_, quantity => 'the whole claim', setting => 'all', n => 0, map { $_ => 'not run' } qw(verdict paper_loss control_variate) } }
        grep { !$judged{$_} } map { $_->{id} } @{ $results->{claims} };
    for my $experiment (@{ $results->{experiments} }) {
        push @lines, map { line_of_row($_, experiment => $experiment->{name}) } @{ $experiment->{without_verdict} };
        for my $check (@{ $experiment->{own_checks} }) {
            my $setting = $check->{settings}[0];
            push @lines, check_line($check, quantity => $check->{words}, experiment => $experiment->{name},
                setting => ($setting->{name} eq 'orw' ? '' : "$setting->{name}, ") . "alpha=$setting->{alpha}");
        }
    }
    $_->{profile} = $results->{profile} for @lines;
    write_table("$results->{out}/claims.tsv", \@CLAIMS, @lines);
    return write_table("$results->{out}/verdicts.tsv", \@VERDICTS, @verdicts);
}

1;
