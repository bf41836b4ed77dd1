package Repro::Figures;

# Step 4: the figures that analysis/figures.tsv declares, from the exported tables, into OUT/figures/EXPERIMENT. Each leaves its numbers and
# its gnuplot script in the tables' folder, and a NAME.about, which the report reads. Without gnuplot there are only tables and samples.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(any min uniq);
use Repro::Controls qw(with_controls);
use Repro::Measure qw(is_value missing_column shown_run takes_two);
use Repro::Page qw(page_script panel_script);
use Repro::Panels qw(is_kind panel_of panels_by_method);
use Repro::Plot qw(quoted);
use Repro::Rows qw(has_arrays has_rows);
use Repro::Runs qw(folder_of select_settings with_neighbours);
use Repro::Styles qw(assign_styles);
use Repro::Svg qw(shorten_svg);
use Repro::Table qw(content_of copy_file make_folder names_in number read_table read_with_defaults refuse write_file);
use Repro::Tool qw(call is_on_path tool);
use Repro::Verdicts qw(changes_of);
use Repro::Words qw(figure_labels for_drawn for_rows);
our @EXPORT_OK = qw(declared_figures draw_experiment);

my ($without_cairo, $has_cairo, @children);

sub say_line { print 'figures: ', @_, "\n"; return }
sub words { return join ' ', map { '"' . tr/"\\/  /r . '"' } @_ }

# A failure leaves NAME.error among the tables, for the report: that is written by another process.
sub not_drawn {
    my ($at, $name, $why) = @_;
    my $line = "not drawn: $name: " . join ' ', split ' ', $why =~ s{\Q$at->{out}\E/}{}gr =~ s/\Q$at->{home}\E/analysis/gr;
    write_file("$at->{data}/$name.error", $line);
    return say_line($line);
}

# A user's table travels with the results, which may be someone else's: it names neither scripts nor paths.
sub check_users_row {
    my ($row) = @_;
    my $expect = sub { my ($column, $what, $good) = @_; refuse($row, "$column: found '$row->{$column}', expected $what") unless $good };
    my @quantities = split ' ', $row->{quantity};
    my $some = @quantities || 1;
    my $count = { pairs => 2, frontier => 2, paths => 2, tradeoff => 2, samples => 0, curves => min(2, $some), rounds => min(2, $some), table => $some }->{ $row->{kind} } // 1;
    $expect->('name', 'up to 64 letters, digits, _ and -', scalar $row->{name} =~ /\A\w[\w-]{0,63}\z/a);
    $expect->('kind', 'curves, rounds, alpha, pairs, frontier, paths, tradeoff, table, samples, columns or best', is_kind($row->{kind}) && $row->{kind} !~ /\.gp\z/);
    $expect->('quantity', "$count of the columns of the evaluations", @quantities == $count);
    $expect->('value', 'base, end, gain or relative', is_value($row->{value}) && !takes_two($row->{value})) if $row->{value} ne '';
    $expect->('place', 'own or folded', scalar $row->{place} =~ /\A(?:own|folded)\z/);
    for my $column (qw(runs samples)) {
        $expect->($column, 'GROUP, GROUP:ALPHA or *', !grep { !defined number($_) } $row->{$column} =~ /:(\S*)/g);
    }
    return;
}

sub users_figures {
    my ($experiment) = @_;
    my $table = $experiment->{tables}{figures} // return;
    my @rows = read_with_defaults($table, [qw(name kind quantity)], map { $_ => '' } qw(experiment place title value runs samples paper caption));
    for my $row (@rows) {
        @$row{qw(is_users experiment)} = (1, $experiment->{name});
        $row->{place} ||= 'own';
        $row->{runs} ||= '*';
        $row->{title} ||= $row->{name};
        check_users_row($row);
    }
    return @rows;
}

# The suite's rows for an experiment, a curve for each column in experiment.claims, and the user's rows, which replace those of their name.
sub declared_figures {
    my ($results, $experiment) = @_;
    my @rows = read_table("$results->{home}/figures.tsv", qw(name experiment place title kind quantity value runs samples paper caption));
    is_kind($_->{kind}) or refuse($_, "kind: found '$_->{kind}', expected curves, rounds, alpha, pairs, frontier, paths, tradeoff, table, columns, best or a gnuplot script") for @rows;
    my %applies = ($experiment->{name} => 1, "$experiment->{subject}*" => 1, '*' => $experiment->{name} ne 'theory');
    @rows = grep { $applies{ $_->{experiment} } } @rows;
    for my $column (($experiment->{own}{claims} // '') =~ /(?:\A|,) *([a-z]\w*)/g) {
        next if grep { $_->{kind} eq 'curves' && $_->{quantity} eq $column } @rows;
        push @rows, { name => "${column}_vs_update", place => 'own', title => $column, kind => 'curves', quantity => $column, runs => '*',
            map { $_ => '' } qw(value samples paper caption) };
    }
    my @users = users_figures($experiment);
    my %replaced = map { $_->{name} => 1 } @users;
    return ((grep { !$replaced{ $_->{name} } } @rows), @users);
}

sub write_script {
    my ($path, $script, %set) = @_;
    return write_file($path, (map { "$_=" . (ref $set{$_} ? quoted(words(@{ $set{$_} })) : quoted($set{$_})) . "\n" } sort keys %set), "load here.'/$script'\n");
}

# gnuplot(AT, [SCRIPT, OUTPUT, SHEET...]...): one process draws them all. It runs in the tables' folder, so that lists of files are lists of words.
sub gnuplot {
    my ($at, @jobs) = @_;
    my @formats = map { $_->[1] =~ /\.(\w+)\z/ } @jobs;
    my $file = $jobs[0][1] =~ s{.*/}{}sr;
    unlink "$at->{data}/$file.error";
    return 0 if $without_cairo && $formats[0] ne 'svg';
    local $ENV{TZ} = 'UTC0';
    my @arguments = map { ('-e', 'here=' . quoted($at->{home}) . "; format='$formats[$_]'; output=" . quoted($jobs[$_][1]) . '; reset', $jobs[$_][0]) } 0 .. $#jobs;
    my ($done, $said) = call({ in => $at->{data} }, 'gnuplot', '-d', @arguments);
    for my $job ($done ? @jobs : ()) {
        my (undef, $output, @sheets) = @$job;
        ($done, $said) = (0, $@) if $output =~ /\.svg\z/ && !eval { shorten_svg($output, map { "$at->{data}/$_" } @sheets); 1 };
        write_file($output, content_of($output) =~ s{(/CreationDate \(D:)[0-9]{14}}{${1}19700101000000}r) if $output =~ /\.pdf\z/ && -f $output;
    }
    return 1 if $done;
    unlink map { $_->[1] } @jobs;
    die 'gnuplot does not draw SVG, expected one that does: ' . ($said =~ s/\s+\z//r =~ s/.*\n//sr) . "\n"
        if $formats[0] eq 'svg' && $said =~ /ambiguous terminal type|error while loading shared libraries/;
    $without_cairo = $said =~ /ambiguous terminal type/;
    $without_cairo ? say_line('gnuplot was built without cairo: SVG alone, no PNG or PDF') : not_drawn($at, $file, $said || 'gnuplot failed');
    return 0;
}

# Options of `orw grid` that give all plots of an experiment's arrays the same axes.
sub shared_axes {
    my ($at, $experiment) = @_;
    my @runs = grep { has_arrays($_) } map { shown_run($_, "$at->{results}/runs") } @{ $experiment->{settings} };
    my @folders = uniq grep { !m{/} } map { ($_->{about}{'run.reference'} // 'base', $_->{name}) } @runs;
    return map { ('--axes', $_) } grep { -f } map { "$at->{results}/runs/" . folder_of($_) . '/samples/final.h5' } @folders;
}

# The final samples of a setting's median seed, or with `base` those of the model that it starts from: the name of their sheet, or nothing.
sub sheet {
    my ($at, $experiment, $setting, $base) = @_;
    my $run = shown_run($setting, "$at->{results}/runs");
    my $folder = $base ? $run->{about}{'run.reference'} // 'base' : $run->{name};
    my $name = $base ? "grid-$folder" : 'grid-' . ($run->{setting} eq 'orw' ? '' : "$run->{setting}-") . "alpha$run->{alpha}";
    return if $folder =~ m{/} || has_rows($run);
    my $samples = "$at->{results}/runs/" . folder_of($folder) . '/samples';
    my $prompts = $run->{about}{'prompts.count'} // '';
    my $columns = $prompts =~ /\A[1-9][0-9]?\z/ && $prompts > 1 ? $prompts : 8;
    $at->{sheets}{$name} //= do {
        my ($done, $said) = !-f "$samples/final.h5" ? (eval { copy_file("$samples/sheet.png", "$at->{figures}/$name.png"); 1 } // 0, '')
            : call(tool(), 'grid', "$samples/final.h5", "$at->{figures}/$name.png",
                has_arrays($run) ? shared_axes($at, $experiment) : ('--count', $columns * min($columns, 8), '--columns', $columns, '--scale', 1));
        unlink "$at->{data}/$name.error";
        not_drawn($at, $name, $said =~ s/\s+\z//r =~ s/.*\n//sr || 'orw grid failed') if !$done && -f "$samples/final.h5";
        $done;
    };
    return $at->{sheets}{$name} ? $name : ();
}

# [name, label] of the sheets that the rows' column `samples` asks for.
sub sheets_of {
    my ($at, $experiment, @rows) = @_;
    my @selectors = map { split ' ', $_->{samples} } @rows;
    my @settings = with_controls($experiment, map { select_settings($experiment, $_) } grep { $_ ne 'base' } @selectors);
    my @labels = figure_labels(@settings);
    my @bases = (grep { $_ eq 'base' } @selectors) ? uniq map { sheet($at, $experiment, $_, 1) } @settings : ();
    @bases = $bases[0] if @bases && !grep { $_ eq '*' } @selectors;
    return ((map { [ $_, 'base model' . (@bases > 1 ? s/\Agrid-base-?/ /r : '') ] } @bases),
        map { my $label = $labels[$_]; map { [ $_, $label ] } sheet($at, $experiment, $settings[$_]) } 0 .. $#settings);
}

# The prompts of the sheets' columns, as a sentence; nothing for a model without prompts.
sub columns_told {
    my ($run) = @_;
    my @prompts = map { $run->{about}{$_} } sort { length $a <=> length $b || $a cmp $b } grep { /\Aprompt\.[0-9]+\z/ } keys %{ $run->{about} };
    @prompts = split /\s*\|\s*/, $run->{config}{'base.prompts'} // '' unless @prompts;
    s/\(held out\)\z/(not in pre-training)/ for @prompts; # they are fine-tuned on
    return @prompts > 1 && @prompts <= 12 ? "The samples' columns: " . join('; ', @prompts) . '.' : ();
}

sub wait_for_children {
    my ($left) = @_;
    waitpid(shift @children, 0) and $? and die "a process that draws was ended; the same command draws again\n" while @children > $left;
    return;
}

# PNG and PDF take longest and nothing reads them: once one has worked, they are drawn beside the rest.
sub draw_with_cairo {
    my @arguments = @_;
    return $has_cairo = gnuplot(@arguments) unless $has_cairo;
    wait_for_children(1);
    my $child = fork // return gnuplot(@arguments);
    return push @children, $child if $child;
    eval { gnuplot(@arguments); 1 } or print STDERR $@;
    close STDOUT;
    require POSIX;
    return POSIX::_exit(0);
}

# A figure with a gnuplot script of its own: what the report shows of it, or nothing.
sub draw_script {
    my ($at, $name, $panel, %set) = @_;
    write_script("$at->{data}/$panel->{name}.gp", $panel->{script}, %set, %{ $panel->{set} });
    return unless gnuplot($at, [ "$panel->{name}.gp", "$at->{figures}/$name.svg" ]);
    draw_with_cairo($at, map { [ "$panel->{name}.gp", "$at->{figures}/$name.$_" ] } qw(png pdf));
    return [ panel => "$at->{name}/$name.svg" ];
}

sub placed_sheet {
    my ($at, $name, $label) = @_;
    my $file = "../../$at->{name}/$name.png";
    my ($width, $height) = map { $_ || 1 } unpack 'x16 N N', content_of("$at->{data}/$file") . "\0" x 24;
    return { file => $file, label => $label, width => $width, height => $height };
}

# NAME.gp draws the figure, and NAME-1.gp and so on one of several panels. The report shows narrow panels, with a legend of its own making.
sub draw_plots {
    my ($at, $name, $panels, $sheets, $caption) = @_;
    my @headings = headings_of(@$panels);
    $panels->[$_]{heading} //= $headings[$_] for 0 .. $#$panels;
    my @legend = assign_styles(map { @{ $_->{plot}{series} } } grep { !$_->{legend} } @$panels);
    my $is_odd = any { (number($_->{first}{about}{'prompts.count'}) // 0) =~ /\A[357]\z/ } map { @{ $_->{settings} } } @$panels;
    my @placed = map { +{ %{ placed_sheet($at, @$_) }, is_odd => $is_odd } } @$sheets;
    write_file("$at->{data}/$name.gp", page_script({ panels => $panels, legend => \@legend, sheets => \@placed, sheets_first => $panels->[0]{sheets_first}, caption => $caption }));
    for my $p (0 .. $#$panels) {
        my $panel = $panels->[$p];
        my @own = grep { my $style = $_; any { $_->{style} == $style } @{ $panel->{plot}{series} } } @legend;
        write_file("$at->{data}/$panel->{name}.gp", page_script({ panels => [$panel], legend => \@own, sheets => [], caption => $caption })) if $panel->{name} ne $name;
        write_file("$at->{data}/$panel->{name}-panel.gp", panel_script($panel, @$panels > 1 ? '(' . chr(ord('a') + $p % 26) . ") $panel->{heading}" : undef));
    }
    return unless gnuplot($at, [ "$name.gp", "$at->{figures}/$name.svg", map { $_->{file} } @placed ], map { [ "$_->{name}-panel.gp", "$at->{data}/$_->{name}-panel.svg" ] } @$panels);
    draw_with_cairo($at, map { [ "$name.gp", "$at->{figures}/$name.$_" ] } qw(png pdf));
    return ((map { [ panel => "data/$at->{name}/$_->{name}-panel.svg" ] } @$panels), map { [ legend => $_->{label}, $_->{colour}, $_->{line} ? $_->{dash} : 0, $_->{mark} // 0 ] } @legend);
}

# The report shows grids of samples as they are, so a figure of nothing else needs only its PDF.
sub draw_sheets {
    my ($at, $name, $sheets) = @_;
    write_file("$at->{data}/$name.gp", page_script({ panels => [], legend => [], sheets => [ map { +{ %{ placed_sheet($at, @$_) }, is_odd => 1 } } @$sheets ], caption => '' }));
    return draw_with_cairo($at, [ "$name.gp", "$at->{figures}/$name.pdf" ]);
}

# What tells the runs of a figure's panels apart; empty where they begin with the same setting.
sub headings_of {
    my @firsts = map { $_->{settings}[0] } @_;
    return uniq(grep { defined } @firsts) > 1 ? figure_labels(@firsts) : ('') x @firsts;
}

# A profile may lack runs or a quantity of the suite's figures, but a quantity that quantities.tsv does not know is misspelt.
# Of a user's figure, whatever is missing is named.
sub what_is_missing {
    my ($results, $experiment, @rows) = @_;
    my @quantities = map { split ' ', $_->{quantity} } grep { ($_->{experiment} // '*') ne '*' && $_->{kind} !~ /\.gp\z/ } @rows;
    my ($missing) = map { missing_column($_, @{ $experiment->{settings} }) } grep { $rows[0]{is_users} || !$results->{quantities}{$_} } @quantities;
    my ($unmatched) = grep { $_ ne 'base' && !select_settings($experiment, $_) } map { split ' ', "$_->{runs} $_->{samples}" } grep { $_->{is_users} } @rows;
    return $missing // (defined $unmatched ? "no complete run fits $unmatched" : undef);
}

# Of a plot beside the paper's numbers: which of the stated settings its runs do not have.
sub changes_told {
    my ($results, $experiment, $row, $panel) = @_;
    return if $row->{is_users} || !$row->{paper} || !$panel || !$panel->{plot};
    my @stated = grep { $_->{experiment} eq $experiment->{subject} } read_table("$results->{home}/paper/settings.tsv", qw(experiment key stated preset otherwise));
    my @changes = changes_of(\@stated, @{ $panel->{settings} }) or return;
    return "Our settings differ from the paper's: " . join(', ', @changes) . '.';
}

sub draw_figure {
    my ($at, $results, $own, @rows) = @_;
    my $experiment = with_neighbours($own, $results->{experiments}, map { split ' ', $_->{runs} } @rows);
    my ($name, $title) = @{ $rows[0] }{qw(name title)};
    $title = for_rows($title) if grep { has_rows($_->{first}) } @{ $experiment->{settings} };
    $title = for_drawn($title, map { $_->{first} } @{ $experiment->{settings} });
    my @panels = @rows == 1 ? panels_by_method($results, $experiment, $rows[0]) : ();
    @panels = map { panel_of($results, $experiment, $rows[$_], @rows > 1 ? "$name-" . ($_ + 1) : $name) } 0 .. $#rows unless @panels;
    my @sheets = sheets_of($at, $own, @rows);
    my $has_content = @panels || @sheets && $rows[0]{kind} eq 'samples';
    my $missing = what_is_missing($results, $experiment, @rows);
    $missing //= "found too few settings or samples for the kind $rows[0]{kind}" if $rows[0]{is_users} && !$has_content;
    $missing ? not_drawn($at, $name, $missing) : unlink "$at->{data}/$name.error";
    return unless $has_content;
    my $caption = join ' ', uniq grep { length } (map { $_->{caption} } @panels), map { columns_told($_->{first}) } map { $_->{settings}[0] // () } @sheets ? @panels : ();
    my $method = join ' ', uniq map { $_->{method} =~ /(\S.*?\.)(?= |\z)/g } @panels;
    my $below = join ' ', grep { length } changes_told($results, $experiment, $rows[0], @panels), $caption, $method;
    my ($script) = grep { $_->{script} } @panels;
    my @plots = grep { $_->{plot} } @panels;
    my @drawn;
    if (($script || @plots) && $at->{has_gnuplot}) {
        @drawn = (@plots ? draw_plots($at, $name, \@plots, \@sheets, "$title. $below") : (),
            map { draw_script($at, @plots || $_ != $script ? $_->{name} : $name, $_, title => $title, caption => $below) } grep { $_->{script} } @panels) or return;
    } elsif ($script || @plots) {
        return unless @sheets || any { $_->{table} } @panels;
        $below = '';
    }
    draw_sheets($at, $name, \@sheets) if @sheets && !@plots && !$script && $at->{has_gnuplot};
    for my $panel (grep { $_->{files} } @panels) { write_file("$at->{figures}/$panel->{name}.$_", @{ $panel->{files}{$_} }) for keys %{ $panel->{files} } }
    my @sources = uniq map { "$at->{name}/runs/$_->{name}/run.h5" } grep { $_->{name} } map { values %{ $_->{by_seed} } } map { @{ $_->{settings} } } @panels;
    write_file("$at->{figures}/$name.about", map { join("\t", map { tr/\t\n/  /r } @$_) . "\n" } [ title => $title ], [ caption => $below ], [ place => $rows[0]{place} ],
        [ claims => $rows[0]{claims} // '' ], @drawn, (map { [ table => $_->{table} ] } grep { $_->{table} } @panels),
        (map { [ sheet => "$at->{name}/$_->[0].png", $_->[1] ] } @sheets), map { [ source => $_ ] } sort @sources);
    return 1;
}

sub remove_drawn {
    my ($at) = @_;
    unlink map { "$at->{figures}/$_" } names_in($at->{figures});
    unlink map { "$at->{data}/$_" } grep { /\.(?:gp|svg|dat|error)\z/ } names_in($at->{data});
    return;
}

# Draws all figures of an experiment, or the one named, and returns the names of those that are there.
sub draw_experiment {
    my ($results, $experiment, $wanted) = @_;
    my ($out, $name) = ($results->{out}, $experiment->{name});
    my $at = { home => $results->{home}, out => $out, name => $name, data => $experiment->{data}, figures => "$out/figures/$name", results => "$out/$name",
        has_gnuplot => is_on_path('gnuplot') };
    my @rows = declared_figures($results, $experiment);
    make_folder($at->{figures});
    remove_drawn($at) unless $wanted;
    my @names = grep { !$wanted || $_ eq $wanted } uniq map { $_->{name} } @rows;
    my @drawn = grep { my $figure = $_; draw_figure($at, $results, $experiment, grep { $_->{name} eq $figure } @rows) } @names;
    wait_for_children(0);
    return @drawn;
}

1;
