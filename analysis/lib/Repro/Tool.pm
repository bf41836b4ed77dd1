package Repro::Tool;

# Calls of other programs. All tables come from one process of `orw export --batch`.

use strict;
use warnings;
use Cwd qw(abs_path);
use Exporter 'import';
our @EXPORT_OK = qw(call exported home is_on_path tool);

my %batch; # { pid, to, from }

# The folder analysis.
my $home = abs_path(__FILE__) =~ s{/lib/Repro/[^/]*\z}{}r;
sub home { return $home }

# The program orw: the one that ORW names, or that of the source tree or installation.
sub tool {
    my ($found) = grep { -x } map { m{\A/} ? $_ : "$home/../$_" } $ENV{ORW} || ('build/bin/orw', '../../bin/orw');
    return $found // die(($ENV{ORW} || 'build/bin/orw') . ": missing, expected it built (make build)\n");
}

sub is_on_path { my ($program) = @_; return scalar grep { -f "$_/$program" && -x _ } split /:/, $ENV{PATH} // '' }

# Of a child: it becomes the command, with its errors among its output.
sub become {
    my @command = @_;
    no warnings 'exec';    ## no critic
    open STDERR, '>&', \*STDOUT and exec { $command[0] } @command;
    print "$command[0]: $!\n";
    close STDOUT;
    require POSIX;
    return POSIX::_exit(127);
}

# A program that somebody has killed says nothing about the results, so they must not be written without its part. No eval catches this.
sub stop_with {
    my ($program) = @_;
    print STDERR 'analysis: ', $program =~ s{.*/}{}sr, ": ended by signal $?; the same command goes on\n";
    exit 2;
}

# call([{ in => FOLDER }], COMMAND...): (success, what it printed, errors included).
sub call {
    my @command = @_;
    my $folder = ref $command[0] ? (shift @command)->{in} : undef;
    my $child = open(my $said, '-|') // die "no process for $command[0]: $!\n";
    become(!defined $folder || chdir $folder ? @command : $folder) unless $child;
    my $text = do { local $/; <$said> } // '';
    my $done = close $said;
    stop_with($command[0]) if $? =~ /\A(?:1|2|9|15)\z/; # HUP, INT, KILL, TERM
    return ($done, $text);
}

sub start_batch {
    my $orw = tool();
    pipe my $requests, my $to or die "no pipe for $orw: $!\n";
    my $pid = open(my $from, '-|') // die "no process for $orw: $!\n";    ## no critic
    if (!$pid) {
        open STDIN, '<&', $requests;
        become($orw, 'export', '--batch');
    }
    binmode $_ for $to, $from;
    return (pid => $$, to => $to, from => $from);
}

sub end_batch {
    local ($?, $SIG{PIPE}) = (0, 'IGNORE');
    close $_ for grep { defined } @batch{qw(to from)};
    %batch = ();
    return;
}

sub from_batch {
    my @arguments = @_;
    %batch = start_batch() unless %batch;
    local $SIG{PIPE} = 'IGNORE';
    syswrite $batch{to}, join("\t", @arguments) . "\n";
    my $text = do { local $/ = "\f"; readline $batch{from} } // '';
    my $status = $text =~ s/\f\z// ? readline $batch{from} : undef;
    return ($status eq "0\n", $text) if ($status // '') =~ /\A[0-9]+\n\z/;
    end_batch();
    return;
}

# exported(ARGUMENT...): what `orw export` prints. Dies with its error. Where the batch ends without an answer, a call of its own tells why.
sub exported {
    my @arguments = @_;
    my ($done, $text) = (grep { /[\t\r\n]/ } @arguments) ? () : from_batch(@arguments);
    ($done, $text) = call(tool(), 'export', @arguments) unless defined $text;
    my $files = join '|', map { quotemeta } @arguments;
    die(($text =~ s/\n+\z//r =~ s/.*\n//sr =~ s/\Aorw: error: //r) . "\n") unless $done;
    return $text =~ s/\A(?:warning: (?:$files): .*\n)+//r;
}

END { end_batch() if %batch && $batch{pid} == $$ }

1;
