package Repro::Panels;

# The kinds of panel: each turns a row of analysis/figures.tsv into numbers in the tables' folder, and says which gnuplot script draws them
# with which variables. Nothing where the row's runs or its quantity are not there.

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(min uniq);
use Repro::Controls qw(is_control with_controls);
use Repro::Measure qw(series values_of);
use Repro::Rows qw(histograms text_columns most_moved rows_of);
use Repro::Runs qw(select_settings);
use Repro::Statistics qw(interval);
use Repro::Table qw(number read_table write_file write_table);
use Repro::Tradeoff qw(sweeps_of);
use Repro::Words qw(for_data labels_of with_interval);
our @EXPORT_OK = qw(panel_of is_kind);

sub write_numbers {
    my ($path, $names, @rows) = @_;
    return write_file($path, map { join("\t", @$_) . "\n" } [ "# $names->[0]", @$names[ 1 .. $#$names ] ], map { [ map { defined ? sprintf '%.9g', $_ : 'nan' } @$_ ] } @rows);
}

sub described {
    my ($results, $quantity, $setting) = @_;
    my $found = $results->{quantities}{$quantity} // { words => $quantity, least => '', most => '' };
    return { %$found, words => for_data($found->{words}, $setting->{first}) };
}

# Numbers of common.gp's styles: offline and the controls have their own.
sub styles_of {
    my @settings = @_;
    my ($next, %own) = (0, offline => [101], control => [ 102 .. 105 ]);
    return map { shift(@{ $own{ is_control($_->{first}) ? 'control' : $_->{first}{method} } }) // ++$next } @settings;
}

sub over_seeds {
    my @counts = uniq sort { $a <=> $b } map { scalar keys %{ $_->{by_seed} } } @_;
    return $counts[-1] == 1 ? 'One seed.' : 'Mean of ' . join(' or ', @counts) . ' seeds, with its 95 % interval.';
}

sub key_rows { my @labels = @_; return (grep { length > 14 } @labels) ? @labels + 1 : int(@labels / 2) + 1 }

# A quantity against the update, a line per setting that makes any. `paper` has the paper's final value for each selector, or -.
sub curves {
    my ($results, $data, $row, $name, @all) = @_;
    my @settings = grep { $_->{first}{method} ne 'best_of_n' } @all or return;
    my @files;
    for my $setting (@settings) {
        my %at;
        for my $run (values %{ $setting->{by_seed} }) {
            my @updates = series($run, 'update');
            my @values = series($run, $row->{quantity});
            push @{ $at{ $updates[$_] } }, $values[$_] for grep { defined $updates[$_] } 0 .. $#updates;
        }
        push @files, "$name." . (@files + 1) . '.dat';
        write_numbers("$data/$files[-1]", [qw(update mean n low high half)], map { my $found = interval(@{ $at{$_} }); [ $_, @$found{qw(mean n low high)}, $found->{half} // 0 ] } sort { $a <=> $b } keys %at);
    }
    my %paper;
    @paper{ split ' ', $row->{runs} } = split ' ', $row->{paper};
    my @marks = map { number($paper{ $row->{selector_of}{$_} }) // 'nan' } @settings;
    my ($quantity, @labels) = (described($results, $row->{quantity}, $settings[0]), labels_of(@settings));
    my $base = interval(values_of('base', $row->{quantity}, $settings[0]))->{mean};
    my @told = @marks;
    pop @told while @told > 1 && $told[-1] eq 'nan'; # of the controls that were added
    my $squares = $row->{paper} ? " Squares: the paper's final values, " . (uniq(@told) > 1 ? "in the legend's order @{[ join ', ', map { s/nan/none/r } @told ]}." : "all $told[0].") : '';
    return { script => 'bands.gp', key_rows => key_rows(@labels), method => over_seeds(@settings) . $squares,
        set => { files => "@files", labels => \@labels, styles => join(' ', styles_of(@settings)), xlabel => 'update', ylabel => $quantity->{words},
            low => $quantity->{least}, high => $quantity->{most}, base => $base || '', finals => $row->{paper} ? "@marks" : '', paper => '' } };
}

# [alpha, value] of the paper's, by "CLAIM: QUANTITY" of paper/values.tsv.
sub paper_by_alpha {
    my ($results, $row) = @_;
    my %of = map { $_->{setting} => number($_->{value}) } grep { "$_->{claim}: $_->{quantity}" eq $row->{paper} } read_table("$results->{home}/paper/values.tsv");
    my $from = $row->{value} eq 'gain' ? $of{base} // 0 : 0;
    return map { /\Aalpha=(.*)/ && defined $of{$_} ? [ $1, $of{$_} - $from ] : () } sort keys %of;
}

# A value against alpha, over the settings of one group. Their controls get no line, since they may skip most alphas.
sub alpha {
    my ($results, $data, $row, $name, @settings) = @_;
    my $value = $row->{value} || 'end';
    my @paper = paper_by_alpha($results, $row);
    my %points;
    my $rewarded = grep { !is_control($_->{first}) } @settings;
    for my $setting (sort { $a->{alpha} <=> $b->{alpha} } @settings) {
        my $found = interval(values_of($value, $row->{quantity}, $setting));
        push @{ $points{ $rewarded && is_control($setting->{first}) ? "$name.no-reward.dat" : "$name.dat" } }, [ $setting->{alpha}, $found->{mean}, $found->{half} // 0 ];
    }
    my @files = sort keys %points;
    write_numbers("$data/$_", [qw(alpha mean half)], @{ $points{$_} }) for @files;
    write_numbers("$data/$name.paper.dat", [qw(alpha value)], @paper) if @paper;
    my $quantity = described($results, $row->{quantity}, $settings[0]);
    my $base = $value eq 'gain' ? 0 : interval(values_of('base', $row->{quantity}, $settings[0]))->{mean} || '';
    return { script => 'compression/alpha.gp', key_rows => 2 + @files, method => over_seeds(@settings),
        set => { files => "@files", labels => [ 'here', 'no reward' ], ylabel => ($value eq 'gain' ? 'gain in ' : '') . $quantity->{words}, level => '', level_label => '', base => $base,
            joined => 1, least => $value eq 'gain' ? '' : $quantity->{least}, paper => @paper ? "$name.paper.dat" : '' } };
}

# The first quantity against the second, a line per run.
sub pairs {
    my ($results, $data, $row, $name, @settings) = @_;
    my ($y, $x) = split ' ', $row->{quantity};
    my (@files, @kinds);
    for my $kind (1 .. @settings) {
        for my $run (sort { $a->{seed} <=> $b->{seed} } values %{ $settings[ $kind - 1 ]{by_seed} }) {
            my ($across, $up) = map { [ series($run, $_) ] } $x, $y;
            push @files, "$name." . (@files + 1) . '.dat';
            push @kinds, $kind;
            write_numbers("$data/$files[-1]", [ $x, $y ], map { [ $across->[$_], $up->[$_] ] } 0 .. $#$up);
        }
    }
    my @labels = labels_of(@settings);
    return { script => 'pairs.gp', key_rows => key_rows(@labels), method => 'A line per run, a large mark at its end.',
        set => { files => "@files", settings => "@kinds", labels => \@labels, styles => join(' ', styles_of(@settings)), xcolumn => '1 ' x @files,
            ycolumn => '2 ' x @files, xlabel => described($results, $x, $settings[0])->{words}, ylabel => described($results, $y, $settings[0])->{words} } };
}

# Each evaluation of these is a result that one could have stopped at.
sub can_stop { my ($run) = @_; return $run->{method} eq 'best_of_n' || $run->{method} eq 'orw' && $run->{alpha} == 0 && !is_control($run) }

# Of two lists with a value per seed: their means, then the half widths of their intervals.
sub mean_point {
    my @both = map { interval(@$_) } @_;
    return ((map { $_->{mean} } @both), map { $_->{half} // 0 } @both);
}

# The first quantity against the second, as means over seeds: the path of settings that can stop, and the end of the others.
sub frontier {
    my ($results, $data, $row, $name, @settings) = @_;
    my ($y, $x) = split ' ', $row->{quantity};
    my @files = map { "$name.$_.dat" } 1 .. @settings;
    for my $s (0 .. $#settings) {
        my @runs = values %{ $settings[$s]{by_seed} };
        my ($across, $up) = map { my $quantity = $_; [ map { [ series($_, $quantity) ] } @runs ] } $x, $y;
        my @shown = ((can_stop($settings[$s]{first}) ? 0 .. min(map { $#$_ } @$up) - 1 : ()), -1);
        my $point = sub { my ($i) = @_; [ mean_point(map { [ map { $_->[$i] } @$_ ] } $across, $up) ] };
        write_numbers("$data/$files[$s]", [ $x, $y, "half_$x", "half_$y" ], map { $point->($_) } @shown);
    }
    my @labels = labels_of(@settings);
    return { script => 'frontier.gp', key_rows => key_rows(@labels), method => over_seeds(@settings) . ' Lines begin at the base model, and have a small mark at each evaluation.',
        set => { files => "@files", labels => \@labels, styles => join(' ', styles_of(@settings)),
            xlabel => described($results, $x, $settings[0])->{words}, ylabel => described($results, $y, $settings[0])->{words} } };
}

# The first quantity against the second at the end, as means over seeds: a line through the settings that differ in α alone.
sub tradeoff {
    my ($results, $data, $row, $name, @settings) = @_;
    my ($y, $x) = split ' ', $row->{quantity};
    my @sweeps = sweeps_of(@settings);
    my @files = map { "$name.$_.dat" } 1 .. @sweeps;
    my $point = sub { my ($value, $setting) = @_; mean_point(map { [ values_of($value, $_, $setting) ] } $x, $y) };
    for my $s (0 .. $#sweeps) {
        write_numbers("$data/$files[$s]", [ $x, $y, "half_$x", "half_$y", 'alpha' ], [ $point->('base', $sweeps[$s][0]), undef ],
            map { [ $point->('end', $_), $_->{alpha} ] } @{ $sweeps[$s] });
    }
    my @firsts = map { $_->[0] } @sweeps;
    my @labels = map { join(', ', grep { !/\Aα = / } split /, /) || 'fine-tuned' } labels_of(@firsts);
    my @alphas = uniq map { join ', ', map { $_->{alpha} } @$_ } @sweeps;
    return { script => 'tradeoff.gp', key_rows => key_rows(@labels, 'base model'),
        method => over_seeds(@settings) . ' Each line leads from the base model through α = ' . join(' or through ', @alphas) . '.',
        set => { files => "@files", labels => \@labels, styles => join(' ', styles_of(@firsts)),
            xlabel => described($results, $x, $settings[0])->{words}, ylabel => described($results, $y, $settings[0])->{words} } };
}

# The quantities at the end, a line per setting. `paper` has the paper's values for each selector, the base model's first.
sub table {
    my ($results, $data, $row, $name, @settings) = @_;
    my @quantities = split ' ', $row->{quantity};
    my @names = ('setting', (map { described($results, $_, $settings[0])->{words} } @quantities), 'the paper');
    my (%paper, @lines);
    @paper{ 'base', split ' ', $row->{runs} } = map { s{/}{ / }gr } split ' ', $row->{paper};
    my @labels = ('base model', labels_of(@settings));
    for my $setting ($settings[0], @settings) {
        my %line;
        @line{@names} = ($labels[@lines], (map { with_interval(interval(values_of(@lines ? 'end' : 'base', $_, $setting))) } @quantities),
            $paper{ @lines ? $row->{selector_of}{$setting} : 'base' });
        push @lines, \%line;
    }
    write_table("$data/$name.dat", \@names, @lines);
    return { table => "$name.dat", method => over_seeds(@settings) };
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
    my @labels = labels_of(@settings);
    write_numbers("$data/$name.$_.dat", [ 'value', 'base model', @labels ], histograms(32, $columns[ $_ - 1 ], @$sets)) for 1 .. @columns;
    return { script => 'columns.gp', whole => 1, key_rows => 0,
        method => 'Final samples of all seeds; each histogram is scaled to its own peak.' . chosen_words(24, $sets->[0]),
        set => { files => join(' ', map { "$name.$_.dat" } 1 .. @columns), names => [ @{ $sets->[0]{names} }[@columns] ], labels => \@labels,
            styles => join ' ', styles_of(@settings) } };
}

# The three best final samples of the base model and of each setting; of a search, the best three that it has scored.
sub best {
    my ($results, $data, $row, $name, @all) = @_;
    my ($sets, @settings) = sets_of_rows($data, @all) or return;
    my (@lines, %seen);
    my @searches = (undef, map { scalar rows_of_setting($data, 'best.tsv', $_) } @settings);
    my @columns = most_moved(12, @$sets);
    my @texts = text_columns(@$sets);
    my @labels = ('base model', labels_of(@settings));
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
    return { table => "$name.dat", method => ((grep { $_ } @searches) ? 'Of all designs that a search has scored, and of the base model\'s samples.'
        : 'Of the final samples of all seeds.') . chosen_words(12, $sets->[0]) };
}

my %KINDS = (curves => \&curves, alpha => \&alpha, pairs => \&pairs, frontier => \&frontier, tradeoff => \&tradeoff, table => \&table, columns => \&columns, best => \&best);

sub is_kind { return $KINDS{ $_[0] } || $_[0] eq 'samples' || $_[0] =~ m{\A[a-z/]+\.gp\z} }

# A script that reads an exported table as it is: the row's `quantity` names the table, `value` has further assignments.
sub script {
    my ($data, $row, $name) = @_;
    return unless -f "$data/$row->{quantity}" && read_table("$data/$row->{quantity}");
    return { name => $name, script => $row->{kind}, whole => 1, key_rows => 0, settings => [], caption => '', method => $row->{caption},
        set => { table => $row->{quantity}, map { split /=/, $_, 2 } split ' ', $row->{value} } };
}

# { name, script, set, key_rows, caption, method, settings } or, of a table, { table, .. }.
sub panel_of {
    my ($results, $experiment, $row, $name) = @_;
    return script($experiment->{data}, $row, $name) if $row->{kind} =~ /\.gp\z/;
    my $kind = $KINDS{ $row->{kind} } or return;
    my ($quantity) = split ' ', $row->{quantity};
    my @settings = grep { interval(values_of('end', $quantity, $_))->{n} } uniq map { select_settings($experiment, $_) } split ' ', $row->{runs};
    return if !@settings || $row->{kind} =~ /\A(?:alpha|table)\z/ && @settings < 2;
    @settings = with_controls($experiment, @settings);
    my %selector_of = ((map { $_ => '' } @settings), map { my $selector = $_; map { $_ => $selector } select_settings($experiment, $_) } split ' ', $row->{runs});
    my $panel = $kind->($results, $experiment->{data}, { %$row, selector_of => \%selector_of }, $name, @settings) or return;
    return { %$panel, name => $name, caption => $row->{caption}, settings => \@settings };
}

1;
