# hub.pl FOLDER - as much of the Hugging Face Hub as data/fetch asks, on the loopback address: FOLDER/OWNER/NAME are its repositories.
# Writes its port to `port`, requests to `requests`. The owner `gated` wants the token `secret`. While a file `cut`, `spoilt` or `whole`
# exists, weights end early, are others, or come without ranges.
use strict;
use warnings;
use Digest::SHA qw(sha1_hex sha256_hex);
use File::Find;
use IO::Socket::INET;
use JSON::PP;

my $root = shift;
sub content { open my $file, '<:raw', shift or die $!; local $/; return <$file> }
sub append { open my $file, '>>', shift or die $!; print $file @_ }

sub entry {
    my ($folder, $path) = @_;
    my $bytes = content($path);
    return { type => 'file', path => substr($path, 1 + length $folder), size => length $bytes,
        $path =~ /safetensors$/ ? (lfs => { oid => sha256_hex($bytes) }) : (oid => sha1_hex('blob ' . length($bytes) . "\0$bytes")) };
}

sub answer {
    my ($request) = @_;
    my ($repository, $rest) = $request =~ m{^GET (?:/api/models)?/([^/]+/[^/ ]+)(\S*)};
    my $folder = "$root/$repository";
    return (404, '') unless -d $folder;
    return (200, encode_json({ sha => 'abc', cardData => { license => 'mit' } })) unless $rest;
    if ($rest =~ m{^/tree}) {    # in two pages
        my @files;
        find({ wanted => sub { push @files, entry($folder, $_) if -f }, no_chdir => 1 }, $folder);
        my $first = shift @files;
        return (200, encode_json(\@files)) if $rest =~ /cursor/;
        return (200, encode_json([$first]), qq(Link: </api/models/$repository/tree/abc?cursor=1>; rel="next"\r\n));
    }
    return (401, '') if $repository =~ /^gated/ && $request !~ /Bearer secret/;
    my $bytes = content("$folder/" . $rest =~ s{^/resolve/\w+/}{}r);
    $bytes = reverse $bytes if -e 'spoilt' && $rest =~ /safetensors/;
    my ($from) = $request =~ /Range: bytes=(\d+)/;
    return (200, $bytes) if !$from || -e 'whole';
    return (206, substr($bytes, $from), sprintf "Content-Range: bytes %d-%d/%d\r\n", $from, length($bytes) - 1, length $bytes);
}

my $server = IO::Socket::INET->new(LocalAddr => '127.0.0.1', Listen => 5) or die $!;
append('port', $server->sockport);
local $SIG{PIPE} = 'IGNORE';
alarm 600;
while (my $client = $server->accept) {
    my $request = do { local $/ = "\r\n\r\n"; <$client> };
    append('requests', $request);
    my ($status, $body, $header) = answer($request);
    print $client "HTTP/1.1 $status -\r\nConnection: close\r\nContent-Length: ", length $body, "\r\n", $header // '', "\r\n",
        -e 'cut' && $request =~ /safetensors/ ? substr($body, 0, 3000) : $body;
}
