#!/usr/bin/env perl
# tables.pl ROOT COUNT SEED [ONE] - hands rubbish tables to the analysis, in the working directory: those of a small sweep and of the theory
# experiment, each time with a few bytes, words or lines changed. The report is written or refused in a line of the analysis's own, in time,
# and holds no markup of theirs. Prints what broke, and the number with which to repeat that one.
use strict;
use warnings;
use File::Path qw(make_path);

my ($root, $count, $seed, $only) = @ARGV;
unshift @INC, "$root/analysis/lib";
require Repro::Judge;
require Repro::Report;

# Our own generator: the same rubbish with every perl.
my $state;
sub draw { $state = ($state * 1103515245 + 12345) % 2147483648; return int($_[0] * $state / 2147483648) }
sub one_of { return $_[ draw(scalar @_) ] }

# ---------------------------------------------------------------- tables that are right

my @columns = qw(round update samples_scored reward_mean watched_p_even judge_even judge_confidence pairwise_variance distance digit0 digit6);

sub evaluations {
    return join '', '# ' . join("\t", @columns) . "\n",
        map { my $r = $_; join("\t", $r, 4 * $r, 64 * $r, map { sprintf '%.3g', 0.4 + $r / 40 + $_ / 100 } 3 .. $#columns) . "\n" } 0 .. 2;
}

sub world {
    my %files = ('target_image/runs.tsv' => "# name\tmethod\talpha\tseed\tcomplete\n");
    for my $run (map { my $setting = $_; map { [ @$setting, $_ ] } 1 .. 3 } [ orw => 0 ], [ orw => 0.8 ], [ offline => 0 ]) {
        my ($method, $alpha, $number) = @$run;
        my $name = "$method-alpha$alpha-seed$number";
        $files{'target_image/runs.tsv'} .= join("\t", $name, @$run, 'yes') . "\n";
        $files{"target_image/runs/$name/evaluation.tsv"} = evaluations();
        $files{"target_image/runs/$name/provenance.tsv"} = "run.setting\t$method\nrun.method\t$method\nrun.alpha\t$alpha\nrun.seed\t$number\n"
            . "data.train\tmnist-train sha256 00\nconfiguration\treward = even_digit\\n[weight]\\ntau = 10\n";
    }
    $files{'target_image/checks.tsv'} = "claim\tquantity\tvalue\truns\tagainst\ttest\tbound\nC1\tp_even\tend\torw:0\t\tabove\t0.4\n"
        . "Mine\treward_mean\tdifference\torw:0\toffline:0\tabove\t0\n";
    $files{'theory/verdicts.tsv'} = "# row\ttest\texpected\tmeasured\tstandard_error\tallowance\tholds\tseeds\n"
        . join '', map { "$_\t$_\t1\t1.1\t0.1\t0.2\t1\t3\n" } 1 .. 6;
    $files{'theory/provenance.tsv'} = "verdict.001\tT1: a check\ncommit\tabc\n";
    $files{'../../times.tsv'} = "# when\tstage\tprofile\tranks\tseconds\toutcome\nx\trun/toy\tquick\t2\t11.5\tstopped\n";
    return \%files;
}

# ---------------------------------------------------------------- what is done to them

my @words = ("\t", "\t\t", "\n", "\r\n", '# ', ' ', '-', 'nan', '-inf', '1e999', '1e-999', '-0', '0x10', '1,5', '9' x 400, "\0", "\x{ef}\x{bb}\x{bf}",
    "\x{ff}", '<script>', '"', '&', '$x', '@x', '../..', 'yes', 'orw', 'alpha', 'seed', 'a' x 3000);

sub replace_field {
    my ($text, $word) = @_;
    my @fields = split /(\t|\n)/, $text;
    $fields[ 2 * draw(1 + $#fields / 2) ] = $word;
    return join '', @fields;
}

sub change {
    my ($text) = @_;
    my ($at, $kind) = (draw(length($text) + 1), draw(8));
    my $length = 1 + draw(1 + draw(40));
    return substr($text, 0, $at) if $kind == 0;
    return $text . substr($text, $at, 400) if $kind == 1;
    my @lines = split /^/, $text;
    if ($kind == 2) { splice @lines, draw(scalar @lines), 1 if @lines; return join '', @lines }
    if ($kind == 3) { @lines[ 0, -1 ] = @lines[ -1, 0 ] if @lines; return join '', @lines }
    if ($kind == 4) { substr($text, $at, $length) = chr draw(256) if $at < length $text; return $text }
    return replace_field($text, one_of(@words)) if $kind >= 5 && $kind < 7;
    substr($text, $at, draw(2) * $length) = one_of(@words);
    return $text;
}

sub put {
    my ($path, $text) = @_;
    open my $file, '>:raw', $path or die "$path: $!";
    print {$file} $text;
    close $file or die "$path: $!";
}

# ---------------------------------------------------------------- who reads them

# What is wrong, or ''. A refusal names a table; Perl's own errors name a line of code.
sub report {
    my $done = eval {
        my $results = Repro::Judge::read_results("$root/analysis", '.', 'quick');
        Repro::Judge::judge($results);
        Repro::Judge::write_verdicts($results);
        Repro::Report::write_report($results);
        1;
    };
    return $@ =~ /\A\S+\.tsv: [^\n]*\n\z/ ? '' : $@ unless $done;
    return Repro::Table::content_of('report.html') =~ /<script/i ? 'report.html holds markup that stood in a table' : '';
}

# ---------------------------------------------------------------- all of it

my $data = 'figures/data';
my $right = world();
make_path(map { my ($folder) = "$data/$_" =~ m{(.*)/}; $folder } keys %$right);
put("$data/$_", $right->{$_}) for keys %$right;
my %named; # by the name without its folder: each kind as often as any other
push @{ $named{ $_ =~ s{.*/}{}r } }, $_ for sort keys %$right;
my @kinds = sort keys %named;
my ($broken, $warned) = (0, 0);
$SIG{__WARN__} = sub { $warned++ };
$SIG{ALRM} = sub { die "no end within 20 s\n" };
for my $i (defined $only ? $only : 0 .. $count - 1) {
    $state = ($seed * 7919 + $i * 104729 + 1) % 2147483648;
    draw(2) for 1 .. 4;
    my @changed = map { one_of(@{ $named{ one_of(@kinds) } }) } 0 .. draw(3);
    push @changed, map { one_of(@{ $named{$_} }) } @kinds if $i % 20 == 0; # whose fields the report must not take for markup
    for my $name (@changed) {
        my $text = $right->{$name};
        $text = replace_field($text, '<script>') if $i % 20 == 0;
        $text = change($text) for $i % 20 ? 0 .. draw(4) : ();
        put("$data/$name", $text);
    }
    alarm 20;
    my $why = report();
    alarm 0;
    if ($why ne '') {
        print "table $i of seed $seed (@changed): $why\n";
        last if ++$broken >= 10;
    }
    next if defined $only;
    put("$data/$_", $right->{$_}) for @changed;
}
print "# $count tables, $warned warnings\n";
exit($broken ? 1 : 0);
