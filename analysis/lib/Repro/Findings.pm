package Repro::Findings;

# Two answers to each claim, from the checks that its verdict rests on: at the settings that the paper states, and at changed ones.
# A finding is a row of OUT/figures/findings.tsv: one answer on one model, to the whole claim or to one of its statements.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(any first uniq);
use Repro::Table qw(make_folder number read_table write_table);
use Repro::Verdicts qw(best_case worst);
use Repro::Words qw(check_words percent with_interval);
our @EXPORT_OK = qw(answer_word short_name findings_of write_findings read_findings answers_of statements_of summary_of);

use constant WHOLE => 'the whole claim';
my @COLUMNS = qw(claim statement experiment model settings answer case changes here hacking open short);
my %ANSWER = (holds => 'yes', fails => 'no', open => 'inconclusive');

sub names_check {
    my ($statement, $check) = @_;
    return any { $_ eq "$check->{quantity}:$check->{value}" || $_ eq "$check->{quantity}:$check->{value}:$check->{test}" } split ' ', $statement->{checks};
}

sub in_unit { my ($statement, $x) = @_; return $statement->{unit} eq '%' ? sprintf('%.3g%%', 100 * $x) : $x =~ s/\A-/−/r }

# The number that leaves a check open, and what it decides all the same. The paper's differences are on scales of their own.
sub why_open {
    my ($statement, $check) = @_;
    my $found = $statement->{unit} eq '%' ? percent(@$check{qw(mean half)}) : with_interval($check);
    my $paper = $check->{value} eq 'difference' ? undef : number($check->{paper});
    return "$found contains " . ($check->{bound} ? 'our bound of ' . in_unit($statement, $check->{bound}) : 0)
        . (defined $paper && ($paper < $check->{low} || $paper > $check->{high}) ? ", but not the paper's " . in_unit($statement, $paper) : '');
}

# Nothing if the case has no check of this statement's own.
sub answer_statement {
    my ($results, $case, $statement, @all) = @_;
    my @tested = grep { $_->{role} =~ /\A(?:claim|judge)\z/ && $_->{test} ne '' } @{ $case->{checks} };
    my @own = grep { names_check($statement, $_) } @tested or return;
    my @shared = grep { my $check = $_; !any { names_check($_, $check) } @all } @tested;
    my $outcome = worst(@own, @shared);
    my $open = first { $_->{outcome} eq 'unclear' && $_->{n} == $_->{seeds} } $outcome eq 'open' ? @own : ();
    my $which = $open && @own > 1 ? check_words($results, $open) . ': ' : '';
    return { statement => $statement->{statement}, answer => $ANSWER{$outcome}, open => $open && $which . why_open($statement, $open),
        short => $statement->{short} =~ s/\{bound\}/in_unit($statement, $own[0]{bound})/er };
}

sub findings_of_verdict {
    my ($results, $verdict, $model, @statements) = @_;
    my @findings;
    for my $settings (qw(stated changed)) {
        my %where = (claim => $verdict->{claim}, experiment => $verdict->{experiment}, model => $model, settings => $settings);
        my $case = best_case(grep { ($_->{changes} eq '') == ($settings eq 'stated') } @{ $verdict->{cases} });
        if (!$case) {
            push @findings, { %where, statement => WHOLE, answer => 'not run', here => $settings eq 'stated' ? $verdict->{note} : '' };
            next;
        }
        my $answer = { 'not reproduced' => 'no', inconclusive => 'inconclusive' }->{ $case->{verdict} } // 'yes';
        push @findings, { %where, statement => WHOLE, answer => $answer, map { $_ => $case->{$_} } qw(case changes here hacking) },
            map { +{ %where, %$_, case => $case->{case} } } map { answer_statement($results, $case, $_, @statements) } @statements;
    }
    return map { my $finding = $_; +{ map { $_ => ($finding->{$_} // '') =~ s/\A-\z//r } @COLUMNS } } @findings;
}

# The name that experiments.tsv gives an experiment on this base model, such as "trucks"; undefined for another model.
sub short_name {
    my ($results, $experiment, $model) = @_;
    my $row = first { $_->{name} eq $experiment && $_->{base} eq $model } read_table("$results->{home}/experiments.tsv", qw(name short base));
    return $row && $row->{short};
}

# Of these verdicts of judged results.
sub findings_of {
    my ($results, @verdicts) = @_;
    my @statements = read_table("$results->{home}/paper/statements.tsv", qw(claim statement checks unit short));
    return map {
        my $verdict = $_;
        findings_of_verdict($results, $verdict, short_name($results, @$verdict{qw(experiment model)}) // $verdict->{model}, grep { $_->{claim} eq $verdict->{claim} } @statements)
    } @verdicts;
}

sub write_findings {
    my ($results) = @_;
    make_folder("$results->{out}/figures");
    return write_table("$results->{out}/figures/findings.tsv", \@COLUMNS, findings_of($results, @{ $results->{verdicts} }));
}

sub read_findings {
    my @findings = read_table($_[0], @COLUMNS);
    for my $finding (@findings) { s/\A-\z// for values %$finding }
    return @findings;
}

# answers_of(CLAIM, SETTINGS, FINDING...): those to the whole claim, one per model.
sub answers_of {
    my ($claim, $settings, @findings) = @_;
    return grep { $_->{claim} eq $claim && $_->{settings} eq $settings && $_->{statement} eq WHOLE } @findings;
}

sub statements_of {
    my ($whole, @findings) = @_;
    return grep { my $part = $_; $part->{statement} ne WHOLE && !any { $part->{$_} ne $whole->{$_} } qw(claim experiment model settings) } @findings;
}

# Measurements can agree with a theorem, but do not reproduce its proof.
sub answer_word { my ($answer, $experiment) = @_; return $answer eq 'yes' && $experiment eq 'theory' ? 'consistent' : $answer }

# summary_of(CLAIM, SETTINGS, FINDING...): the answers in few words, as { answer, word, parts => [[words, answer]...], models, experiment }, with
# the models that agree joined. `parts` are the statements where only some of them hold; `models` is empty where no other model is in view.
sub summary_of {
    my ($claim, $settings, @findings) = @_;
    my (@groups, %group);
    my @answers = grep { $_->{answer} ne 'not run' } answers_of($claim, $settings, @findings) or return { answer => 'not run', word => 'not run', parts => [], models => [] };
    for my $whole (@answers) {
        my @parts = map { [ @$_{qw(short answer)} ] } grep { $_->{short} ne '' } statements_of($whole, @findings);
        @parts = () if $whole->{answer} eq 'yes' || !any { $_->[1] eq 'yes' } @parts;
        my $key = join "\t", $whole->{answer}, map { @$_ } @parts;
        push @groups, $group{$key} = { %$whole{qw(answer experiment)}, word => answer_word(@$whole{qw(answer experiment)}), parts => \@parts } unless $group{$key};
        $group{$key}{models} = [ uniq @{ $group{$key}{models} // [] }, $whole->{model} ];
    }
    $groups[0]{models} = [] if @groups == 1 && @{ $groups[0]{models} } == uniq map { $_->{model} } grep { $_->{claim} eq $claim } @findings;
    return @groups;
}

1;
