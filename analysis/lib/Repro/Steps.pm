package Repro::Steps;

# The steps of the analysis, and what the two commands that call them, report.pl and steps.pl, have in common.

use strict;
use warnings;
use Cwd qw(abs_path);
use Exporter 'import';
use Fcntl qw(:flock);
use Getopt::Long qw(GetOptions :config no_auto_abbrev no_ignore_case no_getopt_compat);
use List::Util qw(any uniq);
use Repro::Table qw(content_of names_in);
use Repro::Tool qw(home);
our @EXPORT_OK = qw(command read_options run_steps);

# command(NAME, CODE): where CODE dies, that is one line and status 2.
sub command {
    my ($name, $code) = @_;
    my $home = home();
    local $ENV{LC_ALL} = 'C';
    binmode $_, ':raw' for \*STDOUT, \*STDERR;
    for (@ARGV) { utf8::encode($_) if utf8::is_utf8($_) } # under PERL_UNICODE
    return if eval { $code->(); close STDOUT or die "standard output: $!\n" };
    print STDERR "$name: " . ($@ =~ s/\Q$home\E/analysis/gr =~ s/\n+\z//r =~ s/[\x00-\x1f\x7f]/?/gr) . "\n";
    exit 2;
}

# The options of @ARGV by Getopt::Long's specifications, as a hash. The other words stay in @ARGV.
sub read_options {
    my @specifications = @_;
    my $names = join ', ', map { '--' . s/[|=].*//r } @specifications;
    local $SIG{__WARN__} = sub { die lcfirst($_[0] =~ s/\n\z//r) . "; the options are $names\n" };
    GetOptions(\my %asked, @specifications);
    return %asked;
}

sub third_cells { my ($path, $pattern) = @_; return -f $path ? map { (split /\t/)[2] // () } grep { /$pattern/ } split /\r?\n/, content_of($path) : () }

# reproduce.sh notes the profile in times.tsv, and jobs/submit.sh in its jobs' names, orw-PROFILE-EXPERIMENT-runs. `orw run` notes none.
sub profile_of {
    my ($out) = @_;
    my @found = uniq sort(grep { /\A\w+\z/a } third_cells("$out/times.tsv", qr/\A[^#][^\t]*\trun/), map { /\Aorw-(\w+)/ } third_cells("$out/jobs/submitted.tsv", qr/\t/));
    die "$out: results of several profiles (@found), expected --profile with one of them\n" if @found > 1;
    return $found[0] // ((any { -f "$out/$_/experiment.tsv" } names_in($out)) ? 'own' : 'quick');
}

# Held until the process ends. On a file system without locks the steps go on unguarded.
sub lock_results {
    my ($out) = @_;
    open my $lock, '>', "$out/.figures.lock" or die "$out: $!, expected a folder that can be written\n";    ## no critic
    return $lock if flock($lock, LOCK_EX | LOCK_NB) || !$!{EWOULDBLOCK};
    syswrite STDOUT, "figures: others draw in $out; waiting for them\n";
    flock $lock, LOCK_EX;
    return $lock;
}

# A step loads only its own modules, since compiling them all takes longer than most steps.
sub export {
    my ($job) = @_;
    require Repro::Export;
    require Repro::Migrate;
    my @experiments = Repro::Export::experiments_in($job->{out}) or return;
    Repro::Migrate::migrate_earlier_report($job->{out});
    Repro::Export::export_experiments($job->{out}, @experiments);
    return delete $job->{results};
}

sub results { my ($job) = @_; require Repro::Judge; return $job->{results} //= Repro::Judge::read_results(home(), @$job{qw(out profile)}) }

sub draw {
    my ($job) = @_;
    require Repro::Figures;
    my ($wanted, $figure) = split m{/}, $job->{only} // '', 2;
    for my $experiment (grep { !$wanted || $_->{name} eq $wanted } @{ results($job)->{experiments} }) {
        print "figures: $experiment->{name}: skipped $_\n" for @{ $experiment->{left_out} };
        my @drawn = Repro::Figures::draw_experiment($job->{results}, $experiment, $figure);
        print "figures: drawn $_\n" for $job->{quiet} ? () : @drawn;
    }
    return;
}

sub judged {
    my ($job) = @_;
    Repro::Judge::judge($job->{results}, %{ $job->{checks} // {} }) unless results($job)->{verdicts};
    return $job->{results};
}

sub judge {
    my $results = judged(@_);
    require Repro::Findings;
    Repro::Judge::write_verdicts($results);
    Repro::Findings::write_findings($results);
    for my $experiment (@{ $results->{experiments} }) {
        print STDERR "warning: $experiment->{name}: " . tr/\x00-\x1f\x7f/?/r . "\n" for @{ $experiment->{warnings} };
    }
    return $results;
}

sub report { require Repro::Report; return Repro::Report::write_report(judge(@_)) }

sub summary {
    my ($job) = @_;
    require Repro::Summary;
    print tr/\x00-\x1f\x7f/?/r, "\n" for Repro::Summary::summary_lines(judged($job));
    return;
}

my %STEPS = (export => \&export, draw => \&draw, judge => \&judge, report => \&report, summary => \&summary, profile => sub { print "$_[0]{profile}\n" });

# run_steps({ out, profile, only, checks, quiet }, STEP...). Only `out` is needed.
sub run_steps {
    my ($asked, @steps) = @_;
    my %job = (out => '', %$asked);
    die "found '@steps', expected steps: export, judge, draw, report, summary or profile\n" if !@steps || any { !$STEPS{$_} } @steps;
    die "--out: found '$job{out}', expected the folder of a run's results\n" unless -d $job{out};
    $job{out} = abs_path($job{out});
    $job{profile} //= profile_of($job{out});
    die "--only: found '$job{only}', expected an experiment of these results\n"
        if length $job{only} && !any { $job{only} =~ m{\A\Q$_\E(?:/|\z)} } names_in($job{out}), names_in("$job{out}/figures/data");
    $job{lock} = lock_results($job{out}) if any { !/\A(?:summary|profile)\z/ } @steps;
    $STEPS{$_}->(\%job) for @steps;
    return;
}

1;
