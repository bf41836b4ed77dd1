package Repro::Export;

# Step 1: from the run files in OUT/EXPERIMENT to tables in OUT/figures/data/EXPERIMENT, by `orw export`. No later step opens a run file,
# but to draw samples, so published tables can stand in for results.
#
#   runs.tsv                               the runs: name, setting, alpha, seed, complete
#   runs/RUN/{evaluation,provenance}.tsv   likewise of the base models, runs/base*
#   runs/RUN/rewards.tsv                   the mean reward of each round, or of up to 100 equal blocks of rounds
#   runs/RUN/samples.tsv                   the final samples, where they are rows of a table
#   runs/RUN/best.tsv                      the best three designs of a search
#   others/RUN.tsv                         text_image: the evaluation on prompts that were never fine-tuned on
#   base/metrics.tsv                       pre-training
#   TABLE.tsv, provenance.tsv              theory: the tables of its tests
#   checks.tsv, figures.tsv                the configuration's own, so that they are published with its tables
#   skipped.txt                            what could not be read

use strict;
use warnings;
use Exporter 'import';
use List::Util qw(min sum uniq);
use Repro::Runs qw(folder_of);
use Repro::Table qw(content_of copy_file make_folder names_in number read_pairs users_table write_file write_table);
use Repro::Tool qw(exported);
our @EXPORT_OK = qw(experiments_in);

use constant RULES => 5;
my @OWN = qw(checks figures);
my @THEORY = qw(verdicts points gaussians minimiser bound trade coupling tilts frontier epochs);

sub remove_folder {
    my @there = grep { -e || -l } @_ or return;
    require File::Path;
    return File::Path::remove_tree(@there);
}

# The folders of OUT that hold an experiment's results.
sub experiments_in {
    my ($out) = @_;
    return grep { /\A[a-z][a-z0-9_-]*\z/ && !/\A(?:figures|jobs|data)\z/ && grep { -d } "$out/$_/runs", "$out/$_/results", "$out/$_/published" }
        names_in($out);
}

sub table_text {
    my ($from, $table) = @_;
    my %options = (provenance => ['--provenance'], samples => [qw(--rows -)], rewards => [qw(--band reward_mean --against round)]);
    return exported($options{$table} ? (@{ $options{$table} }, $from) : ($from, $table));
}

sub export_table { my ($from, $table, $to) = @_; return write_file("$to/$table.tsv", table_text($from, $table)) }

# best.csv shows a function that is minimised with its own sign, but all other tables have the reward's.
sub export_best {
    my ($from, $about, $to) = @_;
    my ($count) = $about->{'data.table'} =~ /\A([1-9][0-9]*)/ or return;
    my ($weight) = ($about->{'run.reward'} // '') =~ /\A\s*([-+.0-9eE]+)\s*\*(?!.*\s\+\s)/;
    my ($header, @rows) = map { [ split /\t/ ] } grep { length } (split /\n/, exported('--cells', $from))[ 0 .. 3 ];
    $_->[$count] = -$_->[$count] for grep { (number($weight) // 1) == -1 && defined number($_->[$count]) } @rows;
    return write_file($to, map { join("\t", @$_) . "\n" } $header // [], @rows);
}

# A run without rounds, such as a base model's, has none.
sub export_rewards {
    my ($folder, $to) = @_;
    return -f "$folder/rewards.tsv" && copy_file("$folder/rewards.tsv", $to) unless -e "$folder/run.h5";
    my @cells = (eval { table_text("$folder/run.h5", 'rewards') } // '') =~ /^([0-9]+)\t(\S+)/mg or return;
    my $rounds = @cells / 2;
    my $size = int(($rounds + 99) / 100);
    my @blocks;
    for (my $first = 0; $first < $rounds; $first += $size) {
        my $last = min($first + $size, $rounds) - 1;
        my @rewards = grep { !/nan/ } map { $cells[ 2 * $_ + 1 ] } $first .. $last;
        push @blocks, { first_round => $cells[ 2 * $first ], last_round => $cells[ 2 * $last ], reward_mean => @rewards ? sprintf '%.9g', sum(@rewards) / @rewards : 'nan' };
    }
    return write_table($to, [qw(first_round last_round reward_mean)], @blocks);
}

# A run that was published is a folder of tables, and complete.
sub export_run {
    my ($folder, $runs, $name) = @_;
    my $published = !-e "$folder/run.h5";
    my $from = $published ? $folder : "$folder/run.h5";
    my $provenance = table_text($from, 'provenance');
    # A folder that is named after a path or a command's arguments must not give its name to the report.
    if ($provenance =~ /^run\.renamed\t/m && $provenance =~ /^run\.name\t([a-z][\w.+-]*)$/am) { ($name, my $real) = ($1, $name); folder_of($name, $real) }
    my $to = "$runs/$name";
    make_folder($to);
    write_file("$to/provenance.tsv", $provenance);
    my $about = read_pairs("$to/provenance.tsv");
    my $complete = $published || -f "$folder/policy.h5";
    export_table($from, 'evaluation', $to) if $complete;
    unlink "$to/samples.tsv", "$to/best.tsv", "$to/rewards.tsv";
    export_rewards($folder, "$to/rewards.tsv") if $complete;
    export_best("$folder/best.csv", $about, "$to/best.tsv") if $complete && defined $about->{'data.table'} && -f "$folder/best.csv";
    export_table("$folder/samples/final.h5", 'samples', $to) if $complete && defined $about->{'data.table'} && -f "$folder/samples/final.h5";
    return { (map { $_ => $about->{"run.$_"} } qw(alpha seed)), name => $name, method => $about->{'run.setting'}, complete => $complete ? 'yes' : 'no' };
}

sub export_runs {
    my ($results, $data, $skipped) = @_;
    my @names = grep { !/\.replaced-[0-9]+\z/ && grep { -e } "$results/runs/$_/run.h5", "$results/runs/$_/provenance.tsv" } names_in("$results/runs");
    my (@runs, %kept);
    for my $name (@names) {
        my $run = eval {
            die "expected a folder named by letters, digits and . _ + -\n" unless $name =~ /\A[A-Za-z0-9][A-Za-z0-9_.+-]*\z/;
            export_run("$results/runs/$name", "$data/runs", $name);
        };
        push @$skipped, "run $name: $@" and next unless $run;
        $kept{ $run->{name} } = 1;
        push @runs, $run unless ($run->{method} // '') eq 'base';
    }
    remove_folder("$data/runs/$_") for grep { !$kept{$_} } names_in("$data/runs");
    return write_table("$data/runs.tsv", [qw(name method alpha seed complete)], @runs);
}

sub export_held_out {
    my ($results, $data, $skipped) = @_;
    remove_folder("$data/others");
    for my $name (uniq 'base', names_in("$data/runs")) {
        my ($published) = grep { -f } "$results/runs/$name/others.tsv", "$results/published/others/$name.tsv";
        my $is_complete = -f "$results/others/$name/policy.h5";
        next unless $is_complete || $published;
        make_folder("$data/others");
        my $to = "$data/others/$name.tsv";
        eval { write_file($to, $is_complete ? table_text("$results/others/$name/run.h5", 'evaluation') : content_of($published)); 1 } or push @$skipped, $@;
    }
    return;
}

# A run file's tables hold numbers only, so the method of each row of T7 is in the provenance.
sub name_tilts {
    my ($data) = @_;
    my $about = read_pairs("$data/provenance.tsv");
    my ($header, @rows) = split /^/, content_of("$data/tilts.tsv") or return;
    my @methods = map { ($about->{ sprintf 'tilt.%03d', $_ } // 'unknown') =~ s/\W/_/agr } 0 .. $#rows;
    return write_file("$data/tilts-by-method.tsv", $header =~ s/\A#\s*/# method\t/r, map { "$methods[$_]\t$rows[$_]" } 0 .. $#rows);
}

sub export_experiment {
    my ($out, $experiment) = @_;
    my ($results, $data, @skipped) = ("$out/$experiment", "$out/figures/data/$experiment");
    make_folder("$data/base");
    write_file("$data/rules.txt", RULES . "\n");
    unlink "$data/base/metrics.tsv", map { "$data/$_.tsv" } @OWN, @THEORY, 'tilts-by-method';
    copy_file("$results/published/$_", "$data/$_") for grep { -f "$results/published/$_" } map { "$_.tsv" } 'provenance', @OWN, @THEORY;
    write_file("$data/$_.tsv", map { "$_\n" } @{ users_table("$results/experiment.$_.tsv")->{lines} }) for grep { -f "$results/experiment.$_.tsv" } @OWN;
    export_runs($results, $data, \@skipped) if -d "$results/runs" && !-f "$results/results/run.h5";
    export_held_out($results, $data, \@skipped);
    if (-f "$results/base/run.h5") { eval { export_table("$results/base/run.h5", 'metrics', "$data/base") } // ($@ and push @skipped, $@) }
    for my $table (-f "$results/results/run.h5" ? ('provenance', @THEORY) : ()) {
        eval { export_table("$results/results/run.h5", $table, $data); 1 } or $@ =~ /has no table/ or push @skipped, $@;
    }
    name_tilts($data) if -f "$data/tilts.tsv" && -f "$data/provenance.tsv";
    return write_file("$data/skipped.txt", map { s/\Q$out\E\///gr =~ s/\n\z//r =~ s/[\x00-\x1f\x7f]/?/gr . "\n" } @skipped);
}

# What was made of experiments that are gone is removed.
sub export_experiments {
    my ($out, @experiments) = @_;
    my %has = map { $_ => 1 } @experiments;
    remove_folder("$out/figures/data/$_", "$out/figures/$_") for grep { !$has{$_} && -f "$out/figures/data/$_/rules.txt" } names_in("$out/figures/data");
    export_experiment($out, $_) for @experiments;
    return;
}

1;
