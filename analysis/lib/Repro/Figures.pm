package Repro::Figures;

# Step 4: the figures that analysis/figures.tsv declares, from the exported tables, into OUT/figures/EXPERIMENT. Each panel leaves its numbers
# and a gnuplot script of a few assignments in the tables' folder, and each figure a NAME.about, which the report reads.

use strict;
use warnings;
use Exporter 'import';
use File::Copy qw(copy);
use File::Path qw(make_path);
use List::Util qw(max min uniq);
use POSIX ();
use Repro::Controls qw(with_controls);
use Repro::Export qw(call);
use Repro::Measure qw(is_value missing_column shown_run takes_two);
use Repro::Panels qw(panel_of is_kind);
use Repro::Rows qw(has_rows);
use Repro::Runs qw(select_settings);
use Repro::Table qw(content_of names_in number read_table read_with_defaults refuse write_file);
use Repro::Words qw(for_drawn for_rows labels_of);
our @EXPORT_OK = qw(declared_figures draw_experiment failures_of);

my ($without_cairo, $has_cairo, @children);

sub say_line { print 'figures: ', @_, "\n"; return }
sub quoted { return "'" . ($_[0] =~ s/[\x00-\x1f\x7f]/ /gr =~ s/'/''/gr) . "'" }
sub words { return join ' ', map { '"' . tr/"\\/  /r . '"' } @_ }

# A failure leaves NAME.error among the tables, for the report: that is written by another process.
sub not_drawn {
    my ($at, $name, $why) = @_;
    my $line = "not drawn: $name: " . join ' ', split ' ', $why;
    write_file("$at->{data}/$name.error", $line);
    return say_line($line);
}

sub failures_of {
    my ($experiment) = @_;
    return map { content_of("$experiment->{data}/$_") } grep { /\.error\z/ } names_in($experiment->{data});
}

# A user's table travels with the results, which may be someone else's: it names neither scripts nor paths.
sub check_users_row {
    my ($row) = @_;
    my $expect = sub { my ($column, $what, $good) = @_; refuse($row, "$column: found '$row->{$column}', expected $what") unless $good };
    my @quantities = split ' ', $row->{quantity};
    my $count = { pairs => 2, frontier => 2, tradeoff => 2, samples => 0, table => @quantities || 1 }->{ $row->{kind} } // 1;
    $expect->('name', 'up to 64 letters, digits, _ and -', scalar $row->{name} =~ /\A\w[\w-]{0,63}\z/a);
    $expect->('kind', 'curves, alpha, pairs, frontier, tradeoff, table, samples, columns or best', is_kind($row->{kind}) && $row->{kind} !~ /\.gp\z/);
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
    my $path = $experiment->{tables}{figures} // return;
    my @rows = read_with_defaults($path, [qw(name kind quantity)], map { $_ => '' } qw(experiment place title value runs samples paper caption));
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
    is_kind($_->{kind}) or refuse($_, "kind: found '$_->{kind}', expected curves, alpha, pairs, frontier, tradeoff, table, columns, best or a gnuplot script") for @rows;
    @rows = grep { $_->{experiment} eq $experiment->{name} || $_->{experiment} eq '*' && $experiment->{name} ne 'theory' } @rows;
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

# Runs in the tables' folder, so that lists of files are lists of words.
sub gnuplot {
    my ($at, $script, $output, @sheets) = @_;
    my ($file, $format) = $output =~ m{([^/]*\.(\w+))\z};
    unlink "$at->{data}/$file.error";
    return 0 if $without_cairo && $format ne 'svg';
    local $ENV{TZ} = 'UTC0';
    my $set = 'here=' . quoted($at->{home}) . "; format='$format'; output=" . quoted($output);
    my ($done, $said) = call('env', '-C', $at->{data}, 'gnuplot', '-d', '-e', $set, $script);
    ($done, $said) = call('env', '-C', $at->{data}, "$at->{home}/svg.pl", $output, @sheets) if $done && $format eq 'svg';
    write_file($output, content_of($output) =~ s{(/CreationDate \(D:)[0-9]{14}}{${1}19700101000000}r) if $done && $format eq 'pdf';
    return 1 if $done;
    unlink $output;
    die 'gnuplot does not draw SVG, expected one that does: ' . ($said =~ s/\s+\z//r =~ s/.*\n//sr) . "\n"
        if $format eq 'svg' && $said =~ /ambiguous terminal type|error while loading shared libraries/;
    $without_cairo = $said =~ /ambiguous terminal type/;
    $without_cairo ? say_line('gnuplot was built without cairo: SVG alone, no PNG or PDF') : not_drawn($at, $file, $said || 'gnuplot failed');
    return 0;
}

# The final samples of a setting's median seed, or with `base` those of the model that it starts from: the name of their sheet, or nothing.
sub sheet {
    my ($at, $setting, $base) = @_;
    my $run = shown_run($setting, "$at->{results}/runs");
    my $folder = $base ? $run->{about}{'run.reference'} // 'base' : $run->{name};
    my $name = $base ? "grid-$folder" : 'grid-' . ($run->{setting} eq 'orw' ? '' : "$run->{setting}-") . "alpha$run->{alpha}";
    return if $folder =~ m{/} || has_rows($run);
    my $samples = "$at->{results}/runs/$folder/samples";
    my $prompts = $run->{about}{'prompts.count'} // '';
    my $columns = $prompts =~ /\A[1-9][0-9]?\z/ && $prompts > 1 ? $prompts : 8;
    $at->{sheets}{$name} //= do {
        my ($done, $said) = !-f "$samples/final.h5" ? (copy("$samples/sheet.png", "$at->{figures}/$name.png"), '')
            : call($at->{orw}, 'grid', "$samples/final.h5", "$at->{figures}/$name.png", '--count', $columns * min($columns, 8), '--columns', $columns, '--scale', 1);
        unlink "$at->{data}/$name.error";
        not_drawn($at, $name, $said =~ s/\s+\z//r =~ s/.*\n//sr) if !$done && $said;
        $done;
    };
    return $at->{sheets}{$name} ? $name : ();
}

# [name, label] of the sheets that the rows' column `samples` asks for.
sub sheets_of {
    my ($at, $experiment, @rows) = @_;
    my @selectors = map { split ' ', $_->{samples} } @rows;
    my @settings = with_controls($experiment, map { select_settings($experiment, $_) } grep { $_ ne 'base' } @selectors);
    my @labels = labels_of(@settings);
    my @bases = (grep { $_ eq 'base' } @selectors) ? uniq map { sheet($at, $_, 1) } @settings : ();
    @bases = $bases[0] if @bases && !grep { $_ eq '*' } @selectors;
    return ((map { [ $_, 'base model' . (@bases > 1 ? s/\Agrid-base-?/ /r : '') ] } @bases),
        map { my $label = $labels[$_]; map { [ $_, $label ] } sheet($at, $settings[$_]) } 0 .. $#settings);
}

# The prompts of the sheets' columns, as a sentence; nothing for a model without prompts.
sub columns_told {
    my ($run) = @_;
    my @prompts = map { $run->{about}{$_} } sort { length $a <=> length $b || $a cmp $b } grep { /\Aprompt\.[0-9]+\z/ } keys %{ $run->{about} };
    @prompts = split /\s*\|\s*/, $run->{config}{'base.prompts'} // '' unless @prompts;
    s/\(held out\)\z/(not in pre-training)/ for @prompts; # they are fine-tuned on
    return @prompts > 1 && @prompts <= 12 ? "The samples' columns: " . join('; ', @prompts) . '.' : ();
}

sub legend_of {
    my ($panel) = @_;
    my $set = $panel->{set};
    return join "\n", $panel->{script}, $set->{styles} // '', @{ $set->{labels} }, map { length $set->{$_} ? $_ : () } qw(base paper);
}

# Up to three panels stand side by side, and share their legend if it is the same. This gives its number of rows, or 0 if they do not.
sub shared_legend_rows {
    my @panels = @_;
    return 0 if @panels < 2 || @panels > 3 || grep({ $_->{whole} } @panels) || uniq(map { legend_of($_) } @panels) > 1;
    my @entries = (@{ $panels[0]{set}{labels} }, 'base model', $panels[0]{set}{paper} ? 'paper (off its plots)' : ());
    my ($page_letters, $mark_letters) = (100, 8);
    my $columns = int($page_letters / ($mark_letters + max(map { length } @entries))) || 1;
    return POSIX::ceil(@entries / $columns);
}

# Panels above sheets, at the width of one column of a paper or of two (page.gp).
sub write_page {
    my ($at, $script, $columns, $panels, $sheets, $caption) = @_;
    my @files = map { "../../$at->{name}/$_->[0].png" } @$sheets;
    my @sizes = map { [ unpack 'x16 N N', content_of("$at->{data}/$_") . "\0\0\0\1" x 6 ] } @files;
    my $shared_rows = shared_legend_rows(@$panels);
    my $rows = $shared_rows || max(map { $_->{key_rows} } @$panels);
    my $tall = min(1000, map { int(1000 * $_->[1] / ($_->[0] || 1)) } @sizes);
    my $width = $columns == 1 ? 70 : 150;
    write_file("$at->{data}/$script", "columns='$columns'\nacross=3\ntall=$tall\nrows=$rows\n", $shared_rows ? "shared_key=1\n" : (),
        'panels=' . quoted(join ' ', map { $_->{name} } @$panels) . "\n",
        'sheets=' . quoted("@files") . "\nsizes=" . quoted(join ' ', map { @$_ } @sizes) . "\n", 'under=' . quoted(words(map { $_->[1] } @$sheets)) . "\n",
        'lines=' . quoted(words($caption =~ /(\S.{0,$width})(?: +|\z)/g)) . "\nload here.'/page.gp'\n");
    return @files;
}

sub wait_for_children { my ($left) = @_; waitpid shift @children, 0 while @children > $left; return }

# PNG and PDF take longest and nothing reads them: once one has worked, they are drawn beside the rest.
sub draw_with_cairo {
    my @arguments = @_;
    return $has_cairo = gnuplot(@arguments) unless $has_cairo;
    wait_for_children(1);
    my $child = fork // return gnuplot(@arguments);
    return push @children, $child if $child;
    eval { gnuplot(@arguments); 1 } or print STDERR $@;
    STDOUT->flush;
    return POSIX::_exit(0);
}

sub draw_files {
    my ($at, $name, $panels, $sheets, $caption) = @_;
    my ($script, @files) = ("$panels->[0]{name}.gp");
    @files = write_page($at, $script = "$name-page.gp", 2, $panels, $sheets, $caption) if @$panels > 1 || @$sheets;
    return 0 unless gnuplot($at, $script, "$at->{figures}/$name.svg", @files);
    draw_with_cairo($at, $script, "$at->{figures}/$name.$_") for 'png', $script =~ /-page/ ? 'pdf' : ();
    return 1;
}

# A panel by itself, narrow, so that the report can set panels side by side or one below the other.
sub draw_for_report {
    my ($at, $figure, $panel) = @_;
    return "$at->{name}/$figure.svg" if $panel->{whole};
    write_page($at, "$panel->{name}-panel.gp", 1, [$panel], [], '');
    return gnuplot($at, "$panel->{name}-panel.gp", "$at->{data}/$panel->{name}-panel.svg") ? "data/$at->{name}/$panel->{name}-panel.svg" : ();
}

# What tells the runs of a figure's panels apart; empty where they begin with the same setting.
sub headings_of {
    my @firsts = map { $_->{settings}[0] } @_;
    return uniq(grep { defined } @firsts) > 1 ? labels_of(@firsts) : ('') x @firsts;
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

sub draw_figure {
    my ($at, $results, $experiment, @rows) = @_;
    my ($name, $title) = @{ $rows[0] }{qw(name title)};
    $title = for_rows($title) if grep { has_rows($_->{first}) } @{ $experiment->{settings} };
    $title = for_drawn($title, map { $_->{first} } @{ $experiment->{settings} });
    my @panels = map { panel_of($results, $experiment, $rows[$_], @rows > 1 ? "$name-" . ($_ + 1) : $name) } 0 .. $#rows;
    my @sheets = sheets_of($at, $experiment, @rows);
    my $has_content = @panels || @sheets && $rows[0]{kind} eq 'samples';
    my $missing = what_is_missing($results, $experiment, @rows);
    $missing //= "found too few settings or samples for the kind $rows[0]{kind}" if $rows[0]{is_users} && !$has_content;
    $missing ? not_drawn($at, $name, $missing) : unlink "$at->{data}/$name.error";
    return unless $has_content;
    my $caption = join ' ', uniq grep { length } (map { $_->{caption} } @panels), map { columns_told($_->{first}) } map { $_->{settings}[0] // () } @sheets ? @panels : ();
    my $method = join ' ', uniq map { $_->{method} =~ /(\S.*?\.)(?= |\z)/g } @panels;
    my @plots = grep { $_->{script} } @panels;
    my @headings = headings_of(@plots);
    my $below = join ' ', grep { length } $caption, $method;
    write_script("$at->{data}/$_->{name}.gp", $_->{script}, title => $title, heading => shift @headings, caption => $below, %{ $_->{set} }) for @plots;
    return if @plots && !draw_files($at, $name, \@plots, \@sheets, "$title. $below");
    my @sources = uniq map { "$at->{name}/runs/$_->{name}/run.h5" } grep { $_->{name} } map { values %{ $_->{by_seed} } } map { @{ $_->{settings} } } @panels;
    write_file("$at->{figures}/$name.about", map { join("\t", map { tr/\t\n/  /r } @$_) . "\n" } [ title => $title ], [ caption => "$caption $method" ],
        [ place => $rows[0]{place} ], (map { [ panel => $_ ] } map { draw_for_report($at, $name, $_) } @plots), (map { [ table => $_->{table} ] } grep { $_->{table} } @panels),
        (map { [ sheet => "$at->{name}/$_->[0].png", $_->[1] ] } @sheets), map { [ source => $_ ] } sort @sources);
    return say_line("drawn $name");
}

# What a user's own figures.sh has made, unless that script is known to be gone.
sub own_files {
    my ($at) = @_;
    my $list = "$at->{data}/own-files.txt";
    unlink $list if $ENV{ORW_EXPERIMENT} && !-f "$ENV{ORW_EXPERIMENT}/figures.sh";
    return map { $_ => 1 } -f $list ? split /\n/, content_of($list) : ();
}

sub remove_drawn {
    my ($at, %own) = @_;
    say_line("kept your own figures of $at->{name} as they were; --conf FILE draws them anew") if %own && !$ENV{ORW_EXPERIMENT};
    unlink "$at->{figures}/$_" for grep { !$own{"$at->{name}/$_"} } names_in($at->{figures});
    unlink "$at->{data}/$_" for grep { /\.(?:gp|svg|dat|error)\z/ && !$own{"data/$at->{name}/$_"} } names_in($at->{data});
    return;
}

# All figures of an experiment, or the one named.
sub draw_experiment {
    my ($results, $experiment, $orw, $wanted) = @_;
    my ($out, $name) = ($results->{out}, $experiment->{name});
    my $at = { home => $results->{home}, orw => $orw, name => $name, data => $experiment->{data}, figures => "$out/figures/$name", results => "$out/$name" };
    my @rows = declared_figures($results, $experiment);
    make_path($at->{figures});
    my %own = own_files($at);
    remove_drawn($at, %own) unless $wanted;
    @rows = grep { !$own{"$name/$_->{name}.about"} } @rows;
    for my $figure (grep { !$wanted || $_ eq $wanted || $_ eq 'samples' && $wanted =~ /\Agrid-/ } uniq map { $_->{name} } @rows) {
        draw_figure($at, $results, $experiment, grep { $_->{name} eq $figure } @rows);
    }
    return wait_for_children(0);
}

1;
