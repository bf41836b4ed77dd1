package Repro::Panels;

# The kinds of panel: each turns a row of analysis/figures.tsv into numbers in the tables' folder, and into a plot of them (Plot.pm), a table,
# or the variables of a gnuplot script. Nothing where the row's runs or its quantity are not there.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(first max min uniq);
use Repro::Controls qw(is_control with_controls);
use Repro::Latex qw(tabular);
use Repro::Measure qw(series training_rewards values_of);
use Repro::Paper qw(paper_by_alpha paper_curve);
use Repro::Plot qw(share_axes);
use Repro::Rows qw(histograms text_columns most_moved rows_of);
use Repro::Runs qw(select_settings);
use Repro::Statistics qw(interval);
use Repro::Styles qw(assign_styles meaning_of);
use Repro::Table qw(number read_table write_file write_table);
use Repro::Tradeoff qw(sweeps_of);
use Repro::Words qw(figure_labels floor for_data grouped labels_of with_interval);
our @EXPORT_OK = qw(is_kind panel_of panels_by_method);

use constant MOST_METHODS => 6; # in one plot

sub write_numbers {
    my ($path, $names, @rows) = @_;
    return write_file($path, map { join("\t", @$_) . "\n" } [ "# $names->[0]", @$names[ 1 .. $#$names ] ], map { [ map { defined ? sprintf '%.9g', $_ : 'nan' } @$_ ] } @rows);
}

sub described {
    my ($results, $quantity, $setting) = @_;
    my $found = $results->{quantities}{$quantity} // { words => $quantity, least => '', most => '' };
    return { %$found, words => for_data($found->{words}, $setting->{first}) };
}

sub axis { my @arguments = @_; my $found = described(@arguments); return { label => $found->{words}, %$found{qw(least most)} } }

# A series of a plot, with its numbers in a file.
sub stored {
    my ($data, $file, $names, $rows, %series) = @_;
    write_numbers("$data/$file", $names, @$rows);
    return { file => $file, rows => $rows, %series };
}

# What tells each of these settings from the others, and what its colour means.
sub looks_of { my @settings = @_; my @labels = figure_labels(@settings); return map { [ label => $labels[$_], meaning => meaning_of($settings[$_]{first}) ] } 0 .. $#settings }

# What the first evaluation measures.
sub is_search { my ($setting) = @_; return $setting->{first}{config}{'finetune.calls'} }
sub base_label { my ($setting) = @_; return is_search($setting) ? 'first designs' : 'base model' }

sub base_level { my ($level, $setting) = @_; return defined $level ? { level => $level, label => base_label($setting), meaning => 'base' } : () }

sub over_seeds {
    my @counts = uniq sort { $a <=> $b } map { scalar keys %{ $_->{by_seed} } } @_;
    return $counts[-1] == 1 ? 'One seed is shown.' : 'Means of ' . join(' or ', @counts) . ' seeds are shown with 95% intervals.';
}

# [x, value] of a run: at its evaluations, or with ROUNDS of its rounds' rewards and at its last evaluation.
sub points_of {
    my ($run, $quantity, $along, $rounds) = @_;
    my ($x, $y) = map { [ series($run, $_) ] } $along, $quantity;
    my @evaluated = map { [ $x->[$_], $y->[$_] ] } grep { defined $x->[$_] } 0 .. $#$x;
    return @evaluated unless $rounds;
    return ((map { [ $_->[0] * $x->[-1] / $run->{rows}[-1]{round}, $_->[1] ] } @$rounds), $evaluated[-1]);
}

# A setting's mean over seeds, as a series. With BY_ROUND it follows the training rewards, if every seed has them.
sub mean_curve {
    my ($data, $file, $setting, $quantity, $along, $by_round) = @_;
    my @runs = values %{ $setting->{by_seed} };
    my @rounds = $by_round ? map { scalar training_rewards($data, $_, $quantity) } @runs : ();
    @rounds = () if grep { !defined } @rounds;
    my %at;
    push @{ $at{ $_->[0] } }, $_->[1] for map { points_of($runs[$_], $quantity, $along, $rounds[$_]) } 0 .. $#runs;
    my @rows = map { my $found = interval(@{ $at{$_} }); [ $_, @$found{qw(mean n low high)}, $found->{half} // 0 ] } sort { $a <=> $b } keys %at;
    my $is_sparse = $by_round && !@rounds && @rows < 4 && ($runs[0]{rows}[-1]{round} // 0) > $#rows; # a line would invent the rounds between
    return stored($data, $file, [ $along, qw(mean n low high half) ], \@rows, dy => 6, interval => $is_sparse ? 'bars' : '', band => !$is_sparse, marks => 'some', no_line => $is_sparse,
        block => @rounds ? ($rounds[0][1] // [1])->[0] : 0);
}

# Where the points of these curves of a quantity come from.
sub source_words {
    my ($words, @series) = @_;
    my $block = max(map { $_->{block} } @series) or return "Our values of “$words” come from evaluations only.";
    my @evaluated = map { $_->{label} } grep { !$_->{block} } @series;
    return "Our reward curves show every round's training samples" . ($block > 1 ? ", averaged over $block rounds," : '') . ' and end with the last evaluation.'
        . (@evaluated ? ' Evaluations are shown for ' . join(' and ', map { "“$_”" } @evaluated) . '.' : '');
}

# A straight line between two points is a curve on a logarithmic axis. This adds the steps 1, 2, 4 and so on that it needs.
sub with_early_steps {
    my @rows = @_;
    my @added;
    for (my $step = 1; $step < $rows[-1][0]; $step *= 2) {
        my $next = first { $rows[$_][0] >= $step } 0 .. $#rows or next;
        my ($from, $to) = @rows[ $next - 1, $next ];
        push @added, [ $step, $from->[1] + ($to->[1] - $from->[1]) * ($step - $from->[0]) / ($to->[0] - $from->[0]) ];
    }
    @rows = sort { $a->[0] <=> $b->[0] } @rows, @added;
    return @rows;
}

# The row's `paper` has a word for each selector, and may have more: a final value, FIGURE/SETTING of paper/curves.tsv, or -.
# A curve of the paper ends where ours do, unless hardly anything would be left of it.
sub paper_series {
    my ($results, $data, $row, $name, $quantity, %series_of) = @_;
    my @selectors = split ' ', $row->{runs};
    my @words = split ' ', $row->{paper};
    my $reach = max(0, map { $_->{rows}[-1][0] // 0 } values %series_of);
    my @series;
    for my $i (grep { $words[$_] ne '-' } 0 .. $#words) {
        my $ours = $series_of{ $selectors[$i] // '' };
        my $curve = $words[$i] =~ m{/} ? paper_curve($results->{home}, $row, $quantity, $words[$i])
            : $ours && defined number($words[$i]) ? { label => 'paper: final value', rows => [ [ $ours->{rows}[-1][0], $words[$i] ] ], mark => 4 } : next;
        my @rows = @{ $curve->{rows} };
        @rows = grep { $_->[0] <= $reach } @rows if @rows == 1 || $reach > $rows[-1][0] / 20;
        push @series, stored($data, "$name.paper" . ($i + 1) . '.dat', [qw(step value)], \@rows, %$curve{qw(label mark)}, meaning => 'paper', marks => 'some',
            end => $curve->{rows}[-1][0], no_line => @rows == 1, counterpart => $curve->{mark} ? undef : $ours) if @rows;
        next unless @rows > 1 && $rows[-1][0] > $reach;
        write_numbers("$data/" . ($series[-1]{line_file} = "$name.paper" . ($i + 1) . '.line.dat'), [qw(step value)], with_early_steps(@rows));
    }
    return @series;
}

sub paper_words {
    my @series = @_;
    my ($curve) = grep { !$_->{no_line} } @series or return;
    return "The paper's curves, in grey, appear to be smoothed, so they rise later than its raw rewards would."
        . ($curve->{end} > $curve->{rows}[-1][0] ? ' They go on to step ' . grouped($curve->{end}) . '.' : '');
}

sub text_words { my ($setting) = @_; return map { "Our text is “$_”." } $setting->{first}{config}{'reward.text'} || () }

# A quantity against the update, or against a second one such as the round: a line per setting that makes updates.
sub curves {
    my ($results, $data, $row, $name, @all) = @_;
    my @settings = grep { $_->{first}{method} ne 'best_of_n' } @all or return;
    my ($quantity, $along) = (split(' ', $row->{quantity}), 'update');
    my $has_only_ends = !grep { @{ $_->{first}{rows} } > 2 || is_search($_) } @settings; # a search ends with its best designs, which continue no curve
    my $by_round = $row->{kind} eq 'rounds' || $has_only_ends && $quantity eq 'reward_mean';
    my @looks = looks_of(@settings);
    my @ours = map { +{ %{ mean_curve($data, "$name." . ($_ + 1) . '.dat', $settings[$_], $quantity, $along, $by_round) }, @{ $looks[$_] } } } 0 .. $#settings;
    my @paper = paper_series($results, $data, $row, $name, $quantity, map { $row->{selector_of}{ $settings[$_] } || "control $_" => $ours[$_] } 0 .. $#settings);
    my ($reach, $paper_reach) = map { max(0, map { $_->{rows}[-1][0] // 0 } @$_) } \@ours, \@paper;
    my $base = interval(values_of('base', $quantity, $settings[0]))->{mean};
    my $y = axis($results, $quantity, $settings[0]);
    return { method => join(' ', @paper ? text_words($settings[0]) : (), over_seeds(@settings), $by_round ? source_words($y->{label}, @ours) : (), paper_words(@paper)),
        plot => { x => { label => $along, least => '', most => '', whole => 1, knee => $paper_reach > 2 * $reach ? 1 : undef },
            y => $y, series => [ base_level($base || undef, $settings[0]), @ours, @paper ] } };
}

# A value against alpha, over the settings of one group. Their controls get no line, since they may skip most alphas.
sub alpha {
    my ($results, $data, $row, $name, @settings) = @_;
    my $value = $row->{value} || 'end';
    my (@points, @controls);
    my $rewarded = first { !is_control($_->{first}) } @settings;
    for my $setting (sort { $a->{alpha} <=> $b->{alpha} } @settings) {
        my $found = interval(values_of($value, $row->{quantity}, $setting));
        push @{ $rewarded && is_control($setting->{first}) ? \@controls : \@points }, [ $setting->{alpha}, $found->{mean}, $found->{half} // 0 ];
    }
    my @paper = paper_by_alpha($results->{home}, $row->{paper}, $value eq 'gain');
    my @bars = (dy => 3, interval => 'bars', marks => 'all');
    my $y = axis($results, $row->{quantity}, $settings[0]);
    $y = { label => ($value eq 'gain' ? 'gain in ' : 'ratio to the base model in ') . $y->{label}, least => '', most => '' } if $value =~ /\A(?:gain|relative)\z/;
    my $base = { gain => 0, relative => 1 }->{$value} // (interval(values_of('base', $row->{quantity}, $settings[0]))->{mean} || undef);
    my @values = grep { defined } $base, map { $_->[1] } @points, @controls, @paper;
    $y->{log} = @values && min(@values) > 0 && max(@values) > 30 * min(@values);
    my @alphas = grep { $_ > 0 } map { $_->[0] } @points;
    my $knee = @alphas && $alphas[-1] > 1 && $alphas[-1] > 20 * $alphas[0] ? 10**floor(log($alphas[0]) / log(10) + 1e-9) : undef;
    return { method => over_seeds(@settings), sheets_first => 1, plot => { x => { label => 'α', least => '', most => '', knee => $knee }, y => $y, series => [ base_level($base, $settings[0]),
        stored($data, "$name.dat", [qw(alpha mean half)], \@points, @bars, label => 'here', meaning => meaning_of(($rewarded // $settings[0])->{first}, 1)),
        @controls ? stored($data, "$name.no-reward.dat", [qw(alpha mean half)], \@controls, @bars, label => 'no reward', meaning => 'control', no_line => 1) : (),
        @paper ? stored($data, "$name.paper.dat", [qw(alpha value)], \@paper, label => 'paper', meaning => 'paper', marks => 'all', mark => 7) : () ] } };
}

sub plot_of_pair {
    my ($results, $row, $setting, @series) = @_;
    my ($y, $x) = map { axis($results, $_, $setting) } split ' ', $row->{quantity};
    return { x => $x, y => $y, series => \@series };
}

# The point at which a series begins.
sub base_mark {
    my ($data, $name, $columns, $setting, $series) = @_;
    return stored($data, "$name.base.dat", $columns, [ [ @{ $series->{rows}[0] }[ 0, 1 ] ] ], label => base_label($setting), meaning => 'base', no_line => 1, marks => 'end');
}

# The first quantity against the second, a line per run.
sub pairs {
    my ($results, $data, $row, $name, @settings) = @_;
    my ($y, $x) = split ' ', $row->{quantity};
    my @looks = looks_of(@settings);
    my @series;
    for my $s (0 .. $#settings) {
        for my $run (sort { $a->{seed} <=> $b->{seed} } values %{ $settings[$s]{by_seed} }) {
            my ($across, $up) = map { [ series($run, $_) ] } $x, $y;
            push @series, stored($data, "$name." . (@series + 1) . '.dat', [ $x, $y ], [ map { [ $across->[$_], $up->[$_] ] } 0 .. $#$up ], @{ $looks[$s] }, marks => 'end',
                thin => keys %{ $settings[$s]{by_seed} } > 1 ? 0.6 : undef);
        }
    }
    push @series, base_mark($data, $name, [ $x, $y ], $settings[0], $series[0]);
    return { method => 'Each run has a line, with a large mark at its end.', plot => plot_of_pair($results, $row, $settings[0], @series) };
}

# Each evaluation of these is a result that one could have stopped at.
sub can_stop { my ($run) = @_; return $run->{method} eq 'best_of_n' || $run->{method} eq 'orw' && $run->{alpha} == 0 && !is_control($run) }

# Of two lists with a value per seed: their means, then the half widths of their intervals.
sub mean_point {
    my @both = map { interval(@$_) } @_;
    return ((map { $_->{mean} } @both), map { $_->{half} // 0 } @both);
}

# The first quantity against the second, as means over seeds: the path of settings that can stop, and the end of the others.
# The kind `paths` has the path of every setting, in a band.
sub frontier {
    my ($results, $data, $row, $name, @settings) = @_;
    my ($y, $x) = split ' ', $row->{quantity};
    my @looks = looks_of(@settings);
    my ($all, @series) = ($row->{kind} eq 'paths');
    for my $s (0 .. $#settings) {
        my @runs = values %{ $settings[$s]{by_seed} };
        my ($across, $up) = map { my $quantity = $_; [ map { [ series($_, $quantity) ] } @runs ] } $x, $y;
        my @shown = (($all || can_stop($settings[$s]{first}) ? 0 .. min(map { $#$_ } @$up) - 1 : ()), -1);
        my $point = sub { my ($i) = @_; [ mean_point(map { [ map { $_->[$i] } @$_ ] } $across, $up) ] };
        push @series, stored($data, "$name." . ($s + 1) . '.dat', [ $x, $y, "half_$x", "half_$y" ], [ map { $point->($_) } @shown ], @{ $looks[$s] },
            dx => 3, dy => 4, interval => 'end', band => $all, marks => 'end', thin => 1, no_line => @shown == 1);
    }
    push @series, map { base_mark($data, $name, [ $x, $y ], $settings[0], $_) } (first { !$_->{no_line} } @series) // ();
    return { method => over_seeds(@settings) . ' Lines begin at the base model, and have a small mark at each evaluation.' . ($all ? ' Bands are vertical intervals.' : ''),
        plot => plot_of_pair($results, $row, $settings[0], @series) };
}

# The first quantity against the second at the end, as means over seeds: a line through the settings that differ in α alone.
sub tradeoff {
    my ($results, $data, $row, $name, @settings) = @_;
    my ($y, $x) = split ' ', $row->{quantity};
    my @sweeps = sweeps_of(@settings);
    my @labels = map { join(', ', grep { !/\Aα = / } split /, /) || 'fine-tuned' } figure_labels(map { $_->[0] } @sweeps);
    my $point = sub { my ($value, $setting) = @_; mean_point(map { [ values_of($value, $_, $setting) ] } $x, $y) };
    my @series = map {
        stored($data, "$name." . ($_ + 1) . '.dat', [ $x, $y, "half_$x", "half_$y", 'alpha' ],
            [ [ $point->('base', $sweeps[$_][0]), undef ], map { [ $point->('end', $_), $_->{alpha} ] } @{ $sweeps[$_] } ],
            label => $labels[$_], meaning => meaning_of($sweeps[$_][0]{first}, 1), dx => 3, dy => 4, interval => 'bars', marks => 'all')
    } 0 .. $#sweeps;
    push @series, base_mark($data, $name, [ $x, $y ], $settings[0], $series[0]);
    my @alphas = uniq map { join ', ', map { $_->{alpha} } @$_ } grep { @$_ > 1 } @sweeps;
    return { method => over_seeds(@settings) . ' Lines begin at the base model.' . (@alphas ? ' Those with several marks lead through α = ' . join(' or through ', @alphas) . '.' : ''),
        plot => plot_of_pair($results, $row, $settings[0], @series) };
}

# The quantities at the end, a line per setting. `paper` has the paper's values for each selector, the base model's first.
sub table {
    my ($results, $data, $row, $name, @settings) = @_;
    my @quantities = split ' ', $row->{quantity};
    my @names = ('setting', (map { described($results, $_, $settings[0])->{words} } @quantities), $row->{paper} ? 'the paper' : ());
    my (%paper, @lines, @numbers);
    @paper{ 'base', split ' ', $row->{runs} } = map { s{/}{ / }gr } split ' ', $row->{paper};
    my @labels = (base_label($settings[0]), labels_of(@settings));
    for my $setting ($settings[0], @settings) {
        my @found = map { interval(values_of(@lines ? 'end' : 'base', $_, $setting)) } @quantities;
        push @numbers, [ $labels[@lines] =~ tr/\t\n/  /r, map { defined ? sprintf '%.9g', $_ : 'nan' } map { @$_{qw(mean half n)} } @found ];
        push @lines, [ $labels[@lines], (map { with_interval($_) } @found), $row->{paper} ? $paper{ @lines ? $row->{selector_of}{$setting} : 'base' } : () ];
    }
    write_table("$data/$name.dat", \@names, map { my %line; @line{@names} = @$_; \%line } @lines);
    unshift @numbers, [ '# setting', map { ($_, "${_}_half", "${_}_seeds") } @quantities ];
    return { table => "$name.dat", method => over_seeds(@settings), files => { tex => [ tabular(\@names, @lines) ], tsv => [ map { join("\t", @$_) . "\n" } @numbers ] } };
}

sub rows_of_setting {
    my ($data, $file, $setting) = @_;
    return rows_of($data, $file, $setting->{first}, sort map { $_->{name} } values %{ $setting->{by_seed} });
}

# The final samples of a table's base model, and of the settings that have its columns: (sets, settings). Seeds are pooled.
sub sets_of_rows {
    my ($data, @settings) = @_;
    my $base = rows_of($data, 'samples.tsv', $settings[0]{first}, $settings[0]{first}{about}{'run.reference'} // 'base') or return;
    my (@sets, @kept);
    for my $setting (@settings) {
        my $set = rows_of_setting($data, 'samples.tsv', $setting);
        next unless $set && join("\t", @{ $set->{names} }) eq join "\t", @{ $base->{names} };
        push @sets, $set;
        push @kept, $setting;
    }
    return @sets ? ([ $base, @sets ], @kept) : ();
}

sub chosen_words {
    my ($most, $set) = @_;
    my $count = @{ $set->{names} };
    return $count > $most ? " Of $count columns, at most $most: those that moved most." : '';
}

# Each column's distribution before and after.
sub columns {
    my ($results, $data, $row, $name, @all) = @_;
    my ($sets, @settings) = sets_of_rows($data, @all) or return;
    my @columns = most_moved(24, @$sets) or return;
    my @looks = map { +{@$_} } looks_of(@settings);
    my @labels = map { $_->{label} } @looks;
    assign_styles(@looks);
    write_numbers("$data/$name.$_.dat", [ 'value', base_label($settings[0]), @labels ], histograms(32, $columns[ $_ - 1 ], @$sets)) for 1 .. @columns;
    return { script => 'columns.gp',
        method => (is_search($settings[0]) ? 'The first and the best designs' : 'Final samples') . ' of all seeds; each histogram is scaled to its own peak.'
            . chosen_words(24, $sets->[0]),
        set => { files => join(' ', map { "$name.$_.dat" } 1 .. @columns), names => [ @{ $sets->[0]{names} }[@columns] ], labels => \@labels,
            base_label => base_label($settings[0]), colours => join ' ', map { $_->{style}{colour} } @looks } };
}

# The three best final samples of the base model and of each setting; of a search, the best three that it has scored.
sub best {
    my ($results, $data, $row, $name, @all) = @_;
    my ($sets, @settings) = sets_of_rows($data, @all) or return;
    my (@lines, %seen);
    my @searches = (undef, map { scalar rows_of_setting($data, 'best.tsv', $_) } @settings);
    my @columns = most_moved(12, @$sets);
    my @texts = text_columns(@$sets);
    my @labels = (base_label($settings[0]), labels_of(@settings));
    my @own = (@{ $sets->[0]{names} }[ @columns, @texts ], $sets->[0]{class} // ());
    my @names = reverse map { my $word = $_; $word .= '_' while $seen{$word}++; $word } reverse 'setting', 'reward', @own;
    for my $s (0 .. $#$sets) {
        my @rows = sort { $b->{reward} <=> $a->{reward} } @{ ($searches[$s] // $sets->[$s])->{rows} };
        for my $one (@rows[ 0 .. min(2, $#rows) ]) {
            push @lines, {};
            @{ $lines[-1] }{@names} = ($labels[$s], (map { 0 + sprintf '%.5g', $_ } $one->{reward}, @{ $one->{x} }[@columns]),
                @{ $one->{x} }[@texts], $one->{class});
        }
    }
    write_table("$data/$name.dat", \@names, @lines);
    return { table => "$name.dat", method => ((grep { $_ } @searches) ? 'Of all designs that a search has scored, and of its first designs.'
        : 'Of the final samples of all seeds.') . chosen_words(12, $sets->[0]) };
}

my %KINDS = (curves => \&curves, rounds => \&curves, alpha => \&alpha, pairs => \&pairs, frontier => \&frontier, paths => \&frontier, tradeoff => \&tradeoff, table => \&table, columns => \&columns, best => \&best);

sub is_kind { return $KINDS{ $_[0] } || $_[0] eq 'samples' || $_[0] =~ m{\A[a-z/]+\.gp\z} }

# A script that reads an exported table as it is: the row's `quantity` names the table, `value` has further assignments.
sub script {
    my ($data, $row, $name) = @_;
    return unless -f "$data/$row->{quantity}" && read_table("$data/$row->{quantity}");
    return { name => $name, script => $row->{kind}, settings => [], caption => '', method => $row->{caption},
        set => { table => $row->{quantity}, map { split /=/, $_, 2 } split ' ', $row->{value} } };
}

sub settings_in {
    my ($experiment, $row) = @_;
    my ($quantity) = split ' ', $row->{quantity};
    return grep { interval(values_of('end', $quantity, $_))->{n} } uniq map { select_settings($experiment, $_) } split ' ', $row->{runs};
}

# { name, caption, method, settings } with { plot }, { table } or { script, set }; of the row's runs, or of the CHOSEN settings.
sub panel_of {
    my ($results, $experiment, $row, $name, @chosen) = @_;
    return script($experiment->{data}, $row, $name) if $row->{kind} =~ /\.gp\z/;
    my $kind = $KINDS{ $row->{kind} } or return;
    my @settings = @chosen ? @chosen : settings_in($experiment, $row);
    return if !@settings || $row->{kind} =~ /\A(?:alpha|table)\z/ && @settings < 2;
    @settings = with_controls($experiment, @settings) unless @chosen;
    my %selector_of = ((map { $_ => '' } @settings), map { my $selector = $_; map { $_ => $selector } select_settings($experiment, $_) } reverse split ' ', $row->{runs});
    my $panel = $kind->($results, $experiment->{data}, { %$row, selector_of => \%selector_of }, $name, @settings) or return;
    return { %$panel, name => $name, caption => $row->{caption}, settings => \@settings };
}

# One plot cannot tell many methods apart, so each gets a panel with a { legend } of its own, beside the first setting. Nothing for few methods.
sub panels_by_method {
    my ($results, $experiment, $row) = @_;
    return unless $row->{kind} =~ /\A(?:curves|rounds|pairs|frontier|paths|tradeoff)\z/;
    my @settings = with_controls($experiment, settings_in($experiment, $row));
    my @methods = uniq map { $_->{first}{method} } @settings;
    return if @methods <= MOST_METHODS;
    my @panels;
    for my $method (@methods) {
        my @chosen = uniq $settings[0], grep { $_->{first}{method} eq $method } @settings;
        my $panel = panel_of($results, $experiment, $row, "$row->{name}-$method", @chosen) or next;
        push @panels, { %$panel, heading => $method, legend => [ assign_styles(@{ $panel->{plot}{series} }) ],
            method => "$panel->{method} Every panel repeats the first setting. The axes are alike, except where a method goes far beyond the others." };
    }
    share_axes(map { $_->{plot} } @panels);
    return @panels;
}

1;
