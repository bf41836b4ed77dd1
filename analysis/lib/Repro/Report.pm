package Repro::Report;

# OUT/report.html, one self-contained file: a line per claim, then the figures in the paper's order, each with its verdicts beneath it.
# The checks, the further figures and what was run are folded.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(any first sum uniq);
use Repro::Controls qw(gains_against_controls);
use Repro::Findings qw(answer_word answers_of findings_of short_name statements_of summary_of);
use Repro::Html qw(badge folded image legend table tag);
use Repro::Runs qw(uses_paper_loss);
use Repro::Summary qw(control_sentence has_enough_seeds open_sentence short_look);
use Repro::Table qw(content_of names_in number read_table write_file);
use Repro::Tool qw(is_on_path);
use Repro::Words qw(without_digest for_drawn hacking_words has_drawn_data labels_of model_of runs_of verdict_words with_interval);
our @EXPORT_OK = qw(write_report);

# ---------------------------------------------------------------- figures

# What Figures.pm has said of each figure: { name, experiment, KEY => [[VALUE...]...] }, in the order of figures.tsv.
sub figures_of {
    my ($results) = @_;
    my (%place, @figures);
    $place{ $_->{name} } //= $_->{_line} for read_table("$results->{home}/figures.tsv", 'name');
    for my $experiment (@{ $results->{experiments} }) {
        for my $name (map { /\A([\w.-]+)\.about\z/ } names_in("$results->{out}/figures/$experiment->{name}")) {
            my %figure = (name => $name, experiment => $experiment, place => [ ['own'] ]);
            my %about;
            for (split /\n/, content_of("$results->{out}/figures/$experiment->{name}/$name.about")) {
                my ($key, @values) = split /\t/;
                push @{ $about{$key} }, \@values if defined $key && $key =~ /\A(?:title|caption|place|claims|panel|legend|table|sheet)\z/;
            }
            push @figures, { %figure, %about };
        }
    }
    @figures = sort { ($place{ $a->{name} } // 1e9) <=> ($place{ $b->{name} } // 1e9) || $a->{name} cmp $b->{name} } @figures;
    return @figures;
}

sub numbers_of {
    my ($figure, $file) = @_;
    return if $file =~ m{/};
    my $path = "$figure->{experiment}{data}/$file";
    my @names = split /\t/, content_of($path) =~ s/\A# |\n.*//gsr;
    return table('numbers', \@names, map { [ @$_{@names} ] } read_table($path));
}

sub figure {
    my ($results, $figure) = @_;
    my ($title, $caption) = map { $figure->{$_}[0][0] // '' } qw(title caption);
    my @panels = map { tag($_->[0] =~ /-panel\.svg\z/ ? 'div class=panel' : 'div class=whole', image($results, $_->[0], $title)) } @{ $figure->{panel} || [] };
    my @sheets = map { tag('div class=sheet', image($results, $_->[0], "samples: $_->[1]"), tag('div', $_->[1])) } @{ $figure->{sheet} || [] };
    my @plots = @panels ? tag('div class=plots', @panels, legend(@{ $figure->{legend} || [] })) : ();
    return tag("figure id=\"$figure->{experiment}{name}-$figure->{name}\"", tag('h3', $title), (map { numbers_of($figure, $_->[0]) } @{ $figure->{table} || [] }),
        @plots, @sheets ? tag('div class="row' . (@sheets < 3 && !@panels ? ' few"' : '"'), @sheets) : (), tag('figcaption', $caption));
}

# These figures, with the experiment's name in each title that several of them have.
sub told_apart {
    my ($results, @figures) = @_;
    my %count;
    $count{ $_->{title}[0][0] }++ for @figures;
    return map {
        my ($title, $experiment) = ($_->{title}[0][0], $_->{experiment});
        my $name = short_name($results, $experiment->{name}, model_of($experiment->{settings}[0])) // $experiment->{name};
        $count{$title} > 1 ? { %$_, title => [ ["$title ($name)"] ] } : $_
    } @figures;
}

sub placed { my ($place, @figures) = @_; return grep { $_->{place}[0][0] =~ /\A(?:$place)\z/ } @figures }

# ---------------------------------------------------------------- verdicts

my %SETTINGS = (stated => "at the paper's settings", changed => 'at changed settings');

sub answer_badge {
    my ($answer, $experiment) = @_;
    return $answer eq 'not run' ? tag('span class=small', $answer) : badge($answer, answer_word($answer, $experiment));
}

sub short_answer {
    my ($group) = @_;
    my @words = (join(', ', @{ $group->{models} }) || (), map { "$_->[0]: yes" } grep { $_->[1] eq 'yes' } @{ $group->{parts} });
    return tag('span class=answer', answer_badge(@$group{qw(answer experiment)}), @words ? tag('span class=small', join '; ', @words) : ());
}

sub claims_table {
    my ($results, @verdicts) = @_;
    my @findings = findings_of($results, @verdicts);
    my %seen;
    return table('claims', [ 'claim', @SETTINGS{qw(stated changed)} ], map {
        my $claim = $_->{claim};
        [ tag("a href=\"#$_->{experiment}-$claim\"", "$claim $_->{title}"), map { tag('div', map { short_answer($_) } summary_of($claim, $_, @findings)) } qw(stated changed) ]
    } grep { !$seen{ $_->{claim} }++ } @verdicts);
}

sub check_cells {
    my ($check) = @_;
    return (with_interval($check), length $check->{test} ? "$check->{test} $check->{bound}" : '', $check->{n}, $check->{outcome} eq '-' ? '' : badge($check->{outcome}));
}

sub check_table {
    my ($results, @checks) = @_;
    my $words = sub { my $known = $results->{quantities}{ $_[0] }; $known ? $known->{words} : $_[0] };
    return table('numbers', [ 'role', 'quantity', 'value', 'runs', 'the paper', 'here', 'has to be', 'seeds', '' ],
        map { [ $_->{role}, for_drawn($words->($_->{quantity}), map { $_->{first} } @{ $_->{settings} }), $_->{value}, runs_of($_), $_->{paper}, check_cells($_) ] } @checks);
}

sub cases_of {
    my ($results, $verdict) = @_;
    return map {
        (tag('p', badge($_->{verdict}), " $_->{case}: $_->{budget}", $_->{changes} ? "; changed: $_->{changes}" : ''), check_table($results, grep { $_->{n} } @{ $_->{checks} }))
    } @{ $verdict->{cases} };
}

# One of a verdict's two answers, with its numbers, its control and its statements.
sub answer_part {
    my ($results, $verdict, $whole, @findings) = @_;
    my $case = first { $_->{case} eq $whole->{case} } @{ $verdict->{cases} } or return;
    my @statements = map { tag('li', "$_->{statement}: ", tag('strong', $_->{answer}), $_->{open} ? "($_->{open})" : ()) } statements_of($whole, @findings);
    my @notes = (control_sentence($results, { %$verdict, %$case }, 'claim'), open_sentence($results, $case), has_enough_seeds($case) ? () : 'There are too few seeds.',
        $case->{hacking} eq 'possible' ? 'The judge rejects the samples: reward hacking is possible.' : (), $case->{collapse} ? "There is $case->{collapse}." : ());
    return tag('div', answer_badge(@$whole{qw(answer experiment)}), $whole->{changes} ? "with $whole->{changes}" : $SETTINGS{stated}, $whole->{here} ? ": $whole->{here}." : (),
        @statements ? tag('ul', @statements) : (), @notes ? tag('div class=small', "@notes") : ());
}

sub verdict_part {
    my ($results, $verdict) = @_;
    my @findings = findings_of($results, $verdict);
    my @about = ([ 'the paper', $verdict->{paper} ], [ 'verdict of the best case', verdict_words($verdict) . ($verdict->{changes} ? "; $verdict->{beside}" : '') ],
        [ 'reward hacking', hacking_words($verdict) ], [ 'sample quality', join '. ', $verdict->{drift} || '–', control_sentence($results, $verdict, 'drift') ],
        [ 'model and budget', "$verdict->{experiment}: $verdict->{budget}" ]);
    return tag("div class=verdict id=\"$verdict->{experiment}-$verdict->{claim}\"", tag('h4', "$verdict->{claim} $verdict->{title} ($findings[0]{model})"),
        (map { answer_part($results, $verdict, $_, @findings) } map { answers_of($verdict->{claim}, $_, @findings) } qw(stated changed)),
        folded('Details and checks', tag('dl', map { (tag('dt', $_->[0]), tag('dd', $_->[1])) } @about), cases_of($results, $verdict)));
}

# Each verdict follows the first figure of its experiment that names its claim. The others follow the last figure.
sub figures_with_verdicts {
    my ($results, $figures, @verdicts) = @_;
    my (@parts, %is_placed);
    my $block = sub { my @left = grep { !$is_placed{$_}++ } @_; @left ? tag('div class=verdicts', map { verdict_part($results, $_) } @left) : () };
    for my $figure (@$figures) {
        my %named = map { $_ => 1 } split ' ', $figure->{claims}[0][0] // '';
        push @parts, figure($results, $figure), $block->(grep { $named{ $_->{claim} } && $_->{experiment} eq $figure->{experiment}{name} } @verdicts);
    }
    my @others = $block->(@verdicts);
    return (@parts, @others && @parts ? tag('h3', 'Further verdicts') : (), @others);
}

# What the user has asked of an experiment, by experiment.claims or a table of checks, and the verdicts on the paper do not show.
sub own_claims {
    my ($results, $experiment) = @_;
    my @settings = @{ $experiment->{settings} };
    my %label;
    @label{@settings} = labels_of(@settings);
    my @checks = map { [ $_->{words} . ($_->{n} ? '' : " (no number in a column $_->{quantity})"), $label{ $_->{settings}[0] }, check_cells($_) ] } @{ $experiment->{own_checks} };
    my @left = @{ $experiment->{without_verdict} };
    return (@checks ? table('numbers', [ 'claim', 'setting', 'here', 'has to be', 'seeds', '' ], @checks) : (),
        (map { (tag('h3', "$_->{claim} ", badge($_->{verdict})), tag('p', $_->{here}), cases_of($results, $_)) } @{ $experiment->{own_verdicts} }),
        map { my $claim = $_; (tag('h3', "$claim: checks without a verdict"), check_table($results, grep { $_->{claim} eq $claim } @left)) } uniq map { $_->{claim} } @left);
}

# An experiment with too few seeds for a verdict: a number, and its figures of the paper or else its samples.
sub short_look_part {
    my ($results, $experiment, @all) = @_;
    my $sentence = short_look($results, $experiment) // return;
    my @figures = grep { $_->{experiment} == $experiment } @all;
    my @shown = placed('paper', @figures);
    @shown = map { +{ %$_, name => 'short-look' } } grep { $_->{name} eq 'samples' } @figures unless @shown;
    return (tag('h2', "A short look at $experiment->{name}"), tag('p', $sentence), map { figure($results, $_) } @shown);
}

sub paper_part {
    my ($results, $experiments, @figures) = @_;
    my @verdicts = @{ $results->{verdicts} };
    my %is_short = map { $_->{name} => scalar short_look($results, $_) } @$experiments;
    my @shown = grep { !$is_short{ $_->{experiment} } } @verdicts;
    my %judged = map { $_->{claim} => 1 } @verdicts;
    my @missing = map { $_->{title} } grep { !$judged{ $_->{id} } } @{ $results->{claims} };
    my $drawn = has_drawn_data(map { $_->{first} } map { @{ $_->{settings} } } @{ $results->{experiments} });
    my @variate = map { $_->{name} } grep { grep { !uses_paper_loss($_) } @{ $_->{settings} } } grep { !$_->{own} } @{ $results->{experiments} };
    my @short = grep { $is_short{ $_->{experiment} } } @verdicts;
    return (tag('p', 'Does ', tag('a href="https://arxiv.org/abs/2502.06061"', 'ORW-CFM-W2 (Fan et al., ICLR 2025)'), ' hold for the runs in this folder?'),
        @shown ? claims_table($results, @shown) : (), @missing ? tag('p class=small', 'Not run here: ' . join('; ', @missing) . '.') : (),
        figures_with_verdicts($results, [ told_apart($results, grep { !$is_short{ $_->{experiment}{name} } } placed('paper', @figures)) ], @shown),
        (map { short_look_part($results, $_, @figures) } @$experiments),
        tag('p class=small', "Verdicts are of the paper's loss. Numbers are means over seeds with 95% intervals; fewer than three seeds decide nothing. ",
            @variate ? "Runs with the control variate or relabelling (@variate) decide no claim. " : '',
            $drawn ? 'For real photographs, samples of the public model ddpm-cifar10 stand in. ' : '', 'The published evidence is in results/published.'),
        folded('Checks with too few seeds', map { verdict_part($results, $_) } @short));
}

# ---------------------------------------------------------------- experiments

# The loop marks an evaluation at which the reward has risen while the samples' variance halved or another reward fell.
sub hacking_note {
    my ($experiment) = @_;
    my @settings = @{ $experiment->{settings} };
    my @labels = labels_of(@settings);
    my @marked = @labels[ grep { grep { number($_->{rows}[-1]{suspect}) } values %{ $settings[$_]{by_seed} } } 0 .. $#settings ];
    return @marked ? tag('p', badge('possible'), ' reward hacking or mode collapse: the reward rose while the variance of the samples halved, or another reward ',
        'that is only monitored fell, at ' . join('; ', @marked) . '.') : ();
}

# What the reward adds to training on one's own samples.
sub control_part {
    my ($experiment) = @_;
    my @rows = gains_against_controls($experiment) or return;
    my @labels = labels_of(map { $_->{setting} } @rows);
    my @confounded = map { sprintf '%.0f %% at %s', 100 * $rows[$_]{share}, $labels[$_] } grep { $rows[$_]{confounded} } 0 .. $#rows;
    return (tag('h3', 'The gain against its control'),
        table('numbers', [ 'setting', 'gain in mean reward', 'gain without a reward', 'difference', 'seeds' ],
            map { [ $labels[$_], (map { with_interval($_) } @{ $rows[$_] }{qw(gain control net)}), $rows[$_]{net}{n} ] } 0 .. $#rows),
        @confounded ? tag('p', tag('strong', 'The control without a reward explains over a quarter of the gain:'), join('; ', @confounded) . '. ',
            'That part comes from training the model on its own samples.') : ());
}

# The names of an experiment's model and reward, if `orw tune` has made it; else nothing.
sub tuned_words {
    my ($results, $experiment) = @_;
    my ($setting) = @{ $experiment->{settings} };
    return unless $experiment->{name} eq 'tune' && $setting && -f "$results->{out}/tune.conf";
    my $config = $setting->{first}{config};
    my $data = without_digest($config->{'data.set'} // 'your data') =~ s/\A\w+://r;
    my $model = ($config->{'base.init'} // '') =~ /\A(?:|none)\z/ ? "A model of $data" : model_of($setting);
    my $reward = without_digest($config->{reward} // '') =~ s/\b(?:python|command|plugin)://gr;
    my $text = $reward =~ /\bclip\b/ && $config->{'reward.text'};
    return "$model, tuned " . ($reward =~ s/\A-1 *\* *(?!.* \+ )// ? 'to minimise' : 'for') . " $reward" . ($text ? " of “$text”" : '');
}

sub text_of { my ($path) = @_; return eval { substr content_of($path), 0, 1 << 16 } // '' }

# The lines that `orw tune` has printed last: a name in 15 columns, or blanks where a line goes on.
# Nothing if `orw run` has trained the model further since. The seconds of grace are for folders that were copied.
sub tune_summary {
    my ($results) = @_;
    my $folder = "$results->{out}/tune";
    my $written = (stat "$folder/summary.txt")[9] // return;
    return if any { ((stat "$folder/runs/$_/policy.h5")[9] // 0) > $written + 5 } names_in("$folder/runs");
    my @lines = map { [ unpack 'A15 A*', $_ ] } grep { /\S/ } split /\n/, text_of("$folder/summary.txt") or return;
    return tag('dl class=summary', map { ($_->[0] eq '' ? () : tag('dt', $_->[0]), tag('dd', $_->[1])) } @lines);
}

# An experiment that tests no claim of the paper: its page, its own claims, its figures.
sub own_part {
    my ($results, $experiment, @figures) = @_;
    my $page = text_of("$results->{out}/$experiment->{name}/page.md");
    my $title = $page =~ s/\A\s*#+ *(.+)// ? $1 : $experiment->{name};
    my $tuned = tuned_words($results, $experiment);
    return ($tuned && @{ $results->{experiments} } == 1 ? () : tag('h2', $tuned // $title), $tuned ? tune_summary($results) : (),
        (map { tag('p', $_) } grep { /\S/ } split /\n\s*\n/, $page), @{ $experiment->{settings} } ? () : tag('p', 'No run is complete.'),
        own_claims($results, $experiment), control_part($experiment), hacking_note($experiment),
        (map { figure($results, $_) } placed('own', @figures)), folded('More figures', map { figure($results, $_) } placed('folded', @figures)));
}

sub provenance_part {
    my ($experiment) = @_;
    my @runs = map { values %{ $_->{by_seed} } } @{ $experiment->{settings} };
    my @rows = map { my $key = $_; [ $key, join ' | ', uniq sort grep { defined } map { $_->{about}{$key} } @runs ] } qw(commit sources cpu isa ranks data.train data.test changes);
    my ($first) = map { $_->{first} } @{ $experiment->{settings} };
    return (tag('h3', $experiment->{name}), table('numbers', [ 'provenance', 'over all runs' ], grep { length $_->[1] } @rows),
        $first ? folded('Configuration of ' . ($first->{name} // 'the tests'), tag('pre', $first->{about}{configuration})) : ());
}

sub times_part {
    my ($results) = @_;
    my @calls = grep { $_->{outcome} ne 'up to date' && defined number($_->{seconds}) } eval { read_table("$results->{out}/times.tsv", qw(stage seconds outcome)) };
    return @calls ? table('numbers', [ 'stage', 'seconds' ], map { my $stage = $_; [ $stage, sprintf '%.0f', sum map { $_->{seconds} } grep { $_->{stage} eq $stage } @calls ] }
        uniq map { $_->{stage} } @calls) : ();
}

# Figures.pm leaves NAME.error among the tables.
sub failures_of {
    my ($experiment) = @_;
    return map { content_of("$experiment->{data}/$_") } grep { /\.error\z/ } names_in($experiment->{data});
}

# What a reader has to know before believing the page.
sub warnings_part {
    my @experiments = @_;
    my (@lines, @missing);
    for my $experiment (@experiments) {
        push @missing, map { "$experiment->{name}: $_" } @{ $experiment->{warnings} }, failures_of($experiment);
        my @codes = uniq map { ($_->{about}{sources} // 'unknown', ($_->{about}{changes} // '') =~ /\bsources = (\w+), now/g) } map { values %{ $_->{by_seed} } } @{ $experiment->{settings} };
        push @lines, map { "$experiment->{name}: $_" } @{ $experiment->{left_out} }, $experiment->{incomplete} ? "$experiment->{incomplete} runs are not complete" : (),
            @codes > 1 ? 'its runs were made by ' . @codes . ' states of the code (--strict refuses that)' : ();
    }
    return (@missing ? (tag('p', 'Missing from this report:'), tag('ul', map { tag('li', $_) } @missing)) : (),
        folded('Not read, left out or mixed: ' . @lines, @lines ? tag('ul', map { tag('li', $_) } @lines) : ()));
}

sub curves_note {
    my @figures = @_;
    return if any { $_->{panel} } @figures;
    return tag('p class=small', 'This report has no curves, since gnuplot was not found. Where it is installed, ', tag('code', 'orw report'), 'on this folder adds them.')
        unless is_on_path('gnuplot');
    return @figures ? () : tag('p', 'Figures were not drawn.');
}

sub write_report {
    my ($results) = @_;
    my @figures = figures_of($results);
    my $of = sub { my ($experiment) = @_; grep { $_->{experiment} == $experiment } @figures };
    # An experiment of the suite that has neither a verdict nor a figure of the paper is shown like one's own.
    my %of_paper = map { $_ => 1 } (map { $_->{experiment} } @{ $results->{verdicts} }), map { $_->{experiment}{name} } placed('paper', @figures);
    my @own = grep { !$of_paper{ $_->{name} } } @{ $results->{experiments} };
    my @further = map { my @more = placed('own|folded', $of->($_)); @more ? (tag('h2', $_->{name}), map { figure($results, $_) } @more) : () }
        grep { $of_paper{ $_->{name} } } @{ $results->{experiments} };
    my @of_paper = grep { $of_paper{ $_->{name} } } @{ $results->{experiments} };
    my @claimed = map { my @parts = (own_claims($results, $_), control_part($_)); @parts ? (tag('h2', $_->{name}), @parts) : () } @of_paper;
    my $title = %of_paper ? "Reproduction report, profile $results->{profile}" : @own == 1 && tuned_words($results, @own) || 'Experiment report';
    my $body = tag('body', tag('h1', $title), warnings_part(@{ $results->{experiments} }), curves_note(@figures), @of_paper ? paper_part($results, \@of_paper, @figures) : (),
        (map { own_part($results, $_, $of->($_)) } @own), folded('Further claims, and gains against the controls', @claimed), folded('Further figures', @further),
        %of_paper ? folded('How verdicts are made', map { tag('p', $_ =~ s/[*`]//gr) } split /\n(?=- )|\n\n/, content_of("$results->{home}/rules.md")) : (),
        folded('What was run', times_part($results), map { provenance_part($_) } @{ $results->{experiments} }));
    return write_file("$results->{out}/report.html", qq(<!DOCTYPE html>\n<html lang="en">\n<head>\n<meta charset="utf-8">\n),
        qq(<meta name="viewport" content="width=device-width, initial-scale=1">\n), ${ tag('title', $title) }, "<style>\n", content_of("$results->{home}/report.css"),
        "</style>\n</head>\n$$body</html>\n");
}

1;
