package Repro::Tool;

# Calls of other programs. All tables come from one process of `orw export --batch`.

use strict;
use warnings;
use Exporter 'import';
our @EXPORT_OK = qw(call exported is_on_path tool_path);

my %batch; # { orw, pid, to, from, has_answered }
my %lacks_batch; # tools that are older than that option

# The program orw, for the analysis in the folder HOME: the one that ORW names, or that of its source tree or installation.
sub tool_path { my ($home) = @_; return (grep { -x } map { m{\A/} ? $_ : "$home/../$_" } $ENV{ORW} || ('build/bin/orw', '../../bin/orw'))[0] }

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
    my ($orw) = @_;
    pipe my $requests, my $to or die "no pipe for $orw: $!\n";
    my $pid = open(my $from, '-|') // die "no process for $orw: $!\n";    ## no critic
    if (!$pid) {
        open STDIN, '<&', $requests;
        become($orw, 'export', '--batch');
    }
    binmode $_ for $to, $from;
    return (orw => $orw, pid => $$, to => $to, from => $from);
}

sub end_batch {
    local ($?, $SIG{PIPE}) = (0, 'IGNORE');
    close $_ for grep { defined } @batch{qw(to from)};
    %batch = ();
    return;
}

# exported(ORW, ARGUMENT...): what call(ORW, 'export', ARGUMENT...) gives. That is also the remedy where the batch ends without an answer.
sub exported {
    my ($orw, @arguments) = @_;
    return call($orw, 'export', @arguments) if $lacks_batch{$orw} || grep { /[\t\r\n]/ } @arguments;
    end_batch() if %batch && $batch{orw} ne $orw;
    %batch = start_batch($orw) unless %batch;
    local $SIG{PIPE} = 'IGNORE';
    syswrite $batch{to}, join("\t", @arguments) . "\n";
    my $text = do { local $/ = "\f"; readline $batch{from} } // '';
    my $status = $text =~ s/\f\z// ? readline $batch{from} : undef;
    if (($status // '') =~ /\A[0-9]+\n\z/) {
        $batch{has_answered} = 1;
        return ($status eq "0\n", $text);
    }
    $lacks_batch{$orw} = !$batch{has_answered};
    end_batch();
    return call($orw, 'export', @arguments);
}

END { end_batch() if %batch && $batch{pid} == $$ }

1;
