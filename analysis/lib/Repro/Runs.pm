package Repro::Runs;

# The one reader of runs and their configurations, from exported tables. What a run is, its provenance says, never its folder's name.
#
# A run:      { name, group, setting, method, alpha, seed, about => {provenance}, config => {key => value}, rows => [evaluation] }
# A setting:  the runs that differ in their seed alone, { group, name, alpha, first => a run, by_seed => {seed => run} }

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(max min);
use Repro::Table qw(content_of number read_pairs read_table);
our @EXPORT_OK = qw(folder_of parse_selector read_experiment select_settings theory_groups uses_paper_loss with_neighbours);

# The folder of the run that the tables call NAME. Where the two differ, the step that exports says so, and no file has it.
my %folders;
sub folder_of { my ($name, $told) = @_; return $told ? $folders{$name} = $told : $folders{$name} // $name }

sub read_config {
    my ($text) = @_;
    my ($section, %config) = ('');
    for (split /\n/, $text // '') {
        if (/\A\[([\w.]+)\]/) { $section = "$1." }
        elsif (/\A([\w.]+) *= *(.*)/) { $config{"$section$1"} = $2 }
    }
    return \%config;
}

sub read_evaluations {
    my ($path) = @_;
    my @rows = read_table($path, 'update') or die "$path: found no evaluation\n";
    for my $row (@rows) {
        my @unusual = grep { $row->{$_} !~ /\A-?[0-9]{1,99}(?:\.[0-9]+)?\z/ } keys %$row; # the fast path
        my ($bad) = grep { !/\A_/ && !defined number($row->{$_}) && $row->{$_} !~ /\A[-+]?(?:nan|inf)\z/i } sort @unusual;
        die "$path: line $row->{_line}: found no number in the column $bad\n" if defined $bad;
    }
    return @rows;
}

# Only the base model and the final policy are evaluated on held-out prompts. Those columns join their rows as others_COLUMN.
sub add_held_out {
    my ($row, $path) = @_;
    return unless -f $path;
    my ($held_out) = read_evaluations($path);
    $row->{"others_$_"} = $held_out->{$_} for grep { !/\A_/ } keys %$held_out;
    return;
}

sub read_run {
    my ($data, $name) = @_;
    die "expected a folder named by letters, digits and . _ + -\n" unless $name =~ /\A[A-Za-z0-9][A-Za-z0-9_.+-]*\z/;
    my $about = read_pairs("$data/runs/$name/provenance.tsv");
    my %run = (name => $name, about => $about, config => read_config($about->{configuration}), map { $_ => $about->{"run.$_"} } qw(setting method alpha seed));
    die "expected run.setting, run.method, run.alpha and run.seed in its provenance\n"
        if grep({ ($_ // '') !~ /\A[a-z][a-z0-9_.-]*\z/ } @run{qw(setting method)}) || grep { !defined number($_) } @run{qw(alpha seed)};
    $run{alpha} += 0;
    $run{group} = $about->{'run.group'} // $run{method};
    $run{rows} = [ read_evaluations("$data/runs/$name/evaluation.tsv") ];
    add_held_out($run{rows}[0], "$data/others/base.tsv");
    add_held_out($run{rows}[-1], "$data/others/$name.tsv");
    return \%run;
}

# KEY => its value, of what decides the run and is not its group's own affair. A mark of run.decides (src/program/run.c) says which is.
sub shared_settings {
    my ($run) = @_;
    my @keys = map { /\A\+?([\w.]+)\z/ } split ' ', $run->{about}{'run.decides'} // '';
    return map { $_ => $run->{config}{$_} // '' } @keys;
}

# A change under way (--allow-change) to something that decides it. To make it longer is none.
sub changed_key {
    my ($run) = @_;
    my %decides = map { s/\A[!+*]//r => 1 } split ' ', $run->{about}{'run.decides'} // '';
    return (grep { $decides{$_} && !/\Afinetune\.(?:rounds|calls|call_limit)\z/ } ($run->{about}{changes} // '') =~ /([\w.]+) = /g)[0];
}

# The earlier lengths of a run that was made longer, where they have decided its learning rates.
sub earlier_lengths {
    my ($run) = @_;
    return '' if ($run->{config}{'finetune.final_share'} // 1) eq '1';
    my $decay = number($run->{config}{'finetune.decay_rounds'});
    return join ' ', grep { !$decay || $_ < $decay } ($run->{about}{changes} // '') =~ /finetune\.rounds = ([0-9]+), now /g;
}

# The seeds of a setting are averaged, so they must have had the same learning rates.
sub is_unlike_its_seeds {
    my ($run, @all) = @_;
    my $own = earlier_lengths($run) or return 0;
    return scalar grep { $_->{setting} eq $run->{setting} && $_->{alpha} == $run->{alpha} && earlier_lengths($_) ne $own } @all;
}

sub made_from { my ($about) = @_; return join "\n", grep { !/\Aevaluate\./ } split /\n/, $about->{'run.from'} // '' }

# Why a run cannot stand beside the others, or undef. It must come from the models that its base model's evaluation comes from, and agree
# with most runs in every key that no group sets.
sub objection {
    my ($data, $run, $usual) = @_;
    my $base = $run->{about}{'run.reference'} // 'base';
    my $file = "$data/runs/$base/provenance.tsv";
    my $own_reward = ($run->{about}{'run.decides'} // '') =~ /!reward\b(?!\.)/ && $base eq 'base';
    return 'made from other data, models or rewards than the base model beside it'
        if $base !~ m{/} && -f $file && !$own_reward && made_from(read_pairs($file)) ne made_from($run->{about});
    return changed_key($run) . ' was changed while it ran' if defined changed_key($run);
    return unless $usual;
    my %own = shared_settings($run);
    my @differing = grep { $own{$_} ne $usual->{$_} } sort keys %own;
    return @differing ? 'made with other settings than the others: ' . join(', ', @differing) : undef;
}

sub usual_settings {
    my @runs = @_;
    my (%count, %usual);
    for my $run (@runs) {
        my %own = shared_settings($run);
        $count{$_}{ $own{$_} }++ for keys %own;
    }
    for my $key (keys %count) { ($usual{$key}) = sort { $count{$key}{$b} <=> $count{$key}{$a} || $a cmp $b } keys %{ $count{$key} } }
    return \%usual;
}

sub settings_of {
    my @runs = @_;
    my (%by_name, @settings);
    for my $run (sort { ($a->{method} ne 'orw') <=> ($b->{method} ne 'orw') || $a->{setting} cmp $b->{setting} || $a->{alpha} <=> $b->{alpha} || $a->{seed} <=> $b->{seed} } @runs) {
        my $setting = $by_name{"$run->{setting} $run->{alpha}"} //= { group => $run->{group}, name => $run->{setting}, alpha => $run->{alpha}, first => $run };
        push @settings, $setting unless $setting->{by_seed};
        $setting->{by_seed}{ $run->{seed} } //= $run; # a copy of a run's folder is no further seed
    }
    return @settings;
}

# The theory experiment holds its measurements against closed forms itself, over its seeds. Each of its tests, and each of the paper's
# theorems, is a group here, of the checks whose words fit. Its numbers are the share of them that hold, and their largest error.
my %TESTED = ((map { ("T$_" => qr/\AT$_\b/) } 1 .. 9), 'theorem-1' => qr/\AT1: .*, n=1\z|\AT3: .*alpha=0\z/, 'theorem-2' => qr/\AT1: .*, n=|\AT2:/,
    'lemma-1' => qr/\AT1: .*limit/, 'theorem-3' => qr/\AT4:/, map { ("theorem-$_" => qr/\AT9: .*Theorem $_/) } 4, 5);
sub theory_groups { return keys %TESTED }

sub theorems {
    my ($data) = @_;
    my $about = read_pairs("$data/provenance.tsv");
    my %found = map { (sprintf('verdict.%03d', number($_->{row}) // -1) => $_) } read_table("$data/verdicts.tsv", qw(row expected measured holds seeds));
    my @runs;
    for my $group (sort keys %TESTED) {
        my @made = grep { /\Averdict\./ && $about->{$_} =~ $TESTED{$group} } keys %$about;
        my @checks = grep { defined } @found{@made} or next;
        my $row = { update => 0, checks_held => (grep { number($_->{holds}) } @checks) / @made,
            largest_error => max(map { abs((number($_->{measured}) // 0) - (number($_->{expected}) // 0)) } @checks) };
        push @runs, map { +{ group => $group, setting => $group, method => 'orw', alpha => 0, seed => $_, about => $about, rows => [$row],
            config => read_config($about->{configuration}) } } 1 .. min(1000, map { number($_->{seeds}) // 0 } @checks);
    }
    return @runs;
}

# { name, data, settings => [...], left_out => [lines], incomplete => count } of OUT/figures/data/NAME.
sub read_experiment {
    my ($out, $name) = @_;
    my $data = "$out/figures/data/$name";
    my @left_out = -f "$data/skipped.txt" ? split /\n/, content_of("$data/skipped.txt") : ();
    my $try = sub { my ($what, $work) = @_; my @found = eval { $work->() }; push @left_out, "$what: $@" =~ s/\Q$out\E\/|\n\z//gr if $@; return @found };
    my @listed = $try->('runs', sub { -f "$data/runs.tsv" ? read_table("$data/runs.tsv", qw(name complete)) : () });
    my @runs = map { my $run = $_->{name}; $try->("run $run", sub { read_run($data, $run) }) } grep { $_->{complete} eq 'yes' } @listed;
    for my $turn (1, 2) {
        my $usual = $turn == 2 ? usual_settings(@runs) : undef;
        @runs = grep { my $run = $_; $try->("run $run->{name}", sub { die "$_\n" for grep { defined } objection($data, $run, $usual); 1 }) } @runs;
    }
    my @all = @runs;
    @runs = grep { my $run = $_; $try->("run $run->{name}", sub { !is_unlike_its_seeds($run, @all) or die "finetune.rounds was changed while it ran\n" }) } @all;
    push @runs, $try->('theorems', sub { theorems($data) }) if -f "$data/verdicts.tsv";
    return { name => $name, data => $data, settings => [ settings_of(@runs) ], left_out => \@left_out, incomplete => scalar grep { $_->{complete} ne 'yes' } @listed };
}

# The group, the alpha and the KEY=VALUE conditions of GROUP/KEY=VALUE/..:ALPHA.
sub parse_selector {
    my ($selector) = @_;
    my ($path, $alpha) = split /:/, $selector, 2;
    my ($group, @conditions) = split m{/}, $path // '', -1;
    return ($group // '', $alpha, @conditions);
}

sub meets {
    my ($run, $condition) = @_;
    my ($key, $wanted) = split /=/, $condition, 2;
    my $found = $run->{config}{ $key // '' };
    return defined $found && defined $wanted && (number($found) // $found) eq (number($wanted) // $wanted);
}

# The settings that a selector names; without ALPHA those of every alpha, and of * all. Where GROUP has none, those of GROUP-w2,
# which holds the runs with alpha > 0 where they have a learning rate of their own.
sub select_settings {
    my ($experiment, $selector) = @_;
    my ($group, $alpha, @conditions) = parse_selector($selector);
    my @settings = grep { !defined $alpha || $_->{alpha} == $alpha } @{ $experiment->{settings} };
    for my $condition (@conditions) { @settings = grep { meets($_->{first}, $condition) } @settings }
    my @named = grep { $group eq '*' || $_->{group} eq $group } @settings;
    return @named ? @named : grep { $_->{group} eq "$group-w2" } @settings;
}

# A setting of another experiment, as seen from the folder of runs beside it.
sub as_neighbour {
    my ($name, $setting) = @_;
    my %by_seed = map { $_->{seed} => { %$_, name => "../../$name/runs/$_->{name}" } } values %{ $setting->{by_seed} };
    return { %$setting, by_seed => \%by_seed, first => $by_seed{ $setting->{first}{seed} }, map { $_ => "$name\@$setting->{$_}" } qw(group name) };
}

# The experiment with the settings of those ALL that the selectors name as EXPERIMENT@GROUP.
sub with_neighbours {
    my ($experiment, $all, @selectors) = @_;
    my %named = map { /\A([\w-]+)\@/ ? ($1 => 1) : () } @selectors;
    my @added = map { my $name = $_->{name}; map { as_neighbour($name, $_) } @{ $_->{settings} } } grep { $named{ $_->{name} } } @$all;
    return { %$experiment, settings => [ @{ $experiment->{settings} }, @added ] };
}

sub uses_paper_loss {
    my ($config) = $_[0]{first}{config};
    return !number($config->{'weight.control_variate'}) && ($config->{'finetune.relabel'} // 'false') eq 'false';
}

1;
