#!/usr/bin/env perl
# fetch-model.pl MODEL [--without FOLDER]... - the models of data/fetch, whose --help says what it does.
#
# Files gather in FOLDER.partial, each verified, and that is renamed when all are there: a model's folder is whole.
# A model is { repository, revision, licence, files }; a file is { path, size, and sha256 or blob, git's name of its content }.
use strict;
use warnings;
use Cwd qw(realpath);
use Digest::SHA;
use Fcntl qw(:flock);
use File::Basename qw(basename dirname);
use File::Copy qw(copy);
use File::Find qw(find);
use File::Path qw(make_path);
use File::Temp;
use FindBin qw($RealBin);
use JSON::PP qw(decode_json);
use List::Util qw(any sum0);

my $endpoint = ($ENV{HF_ENDPOINT} || 'https://huggingface.co') =~ s{/+$}{}r;
my $home = $ENV{HF_HOME} || ($ENV{XDG_CACHE_HOME} || ($ENV{HOME} // '') . '/.cache') . '/huggingface';
$| = 1;

sub fail { print STDERR "data/fetch: error: @_\n"; exit 2 }

sub content {
    open my $file, '<:raw', shift or return '';
    local $/;
    return <$file> // '';
}

sub make_folder {
    my ($folder) = @_;
    make_path($folder, { error => \my $errors });
    -d $folder && -w _ or fail "$folder: cannot be written; set ORW_DATA to a folder of yours";
}

# ---------------------------------------------------------------- the Hub

my $token = ($ENV{HF_TOKEN} || content($ENV{HF_TOKEN_PATH} || "$home/token")) =~ s/\s//gr;

# (curl's status, HTTP status, headers). The token goes through a pipe, where no list of processes shows it.
sub get {
    my ($url, $path, @options) = @_;
    return (7, 0, '') if ($ENV{HF_HUB_OFFLINE} // '') =~ /^(1|on|yes|true)$/i;
    my $headers = File::Temp->new;
    local $SIG{PIPE} = 'IGNORE';
    no warnings 'exec';
    open my $curl, '|-', qw(curl --config - --fail --location --globoff --connect-timeout 30 --speed-limit 1 --speed-time 300 --retry 2),
        @options, '--dump-header', "$headers", '--output', $path, '--url', $url
        or fail 'curl is not installed, expected it for downloads';
    print $curl qq(header = "Authorization: Bearer $token"\n) if $token;
    close $curl;
    my ($status, $text) = ($? >> 8 || $?, content("$headers"));
    return ($status, ($text =~ m{^HTTP/\S+ (\d+)}mg)[-1] // 0, $text);
}

sub explain {
    my ($repository, $status, $http) = @_;
    fail "$repository: cannot be written: no space left? Free some or set ORW_DATA; the same command goes on" if $status == 23;
    fail "$repository: refused (HTTP $http): gated, private or misspelt; accept its terms at $endpoint/$repository and "
        . ($token ? 'check that HF_TOKEN is of that account' : 'set HF_TOKEN') if $http == 401 || $http == 403;
    fail "$repository: not found at $endpoint; check the spelling of OWNER/NAME" if $http == 404;
    fail "$repository: $endpoint answers HTTP $http; try again later" if $http >= 400;
    fail "$repository: no answer from $endpoint, or one cut short (curl $status); offline? The same command goes on; "
        . 'or run it on another machine and point ORW_DATA at a copy';
}

sub parsed {
    my ($path, $type) = @_;
    my $value = eval { decode_json(content($path)) };
    return ref $value eq $type ? $value : fail "$endpoint: its answer is not the Hub's; check HF_ENDPOINT, or log in to this network";
}

# ---------------------------------------------------------------- which files

sub cache_of { return ($ENV{HF_HUB_CACHE} || "$home/hub") . '/models--' . shift =~ s{/}{--}r }

sub pinned {
    my ($name) = @_;
    my $list = content("$RealBin/models/$name.files");
    my %model = $list =~ /^(repository|revision|licence) (\S+)/mg;
    push @{ $model{files} }, { sha256 => $1, size => $2, path => $3 } while $list =~ /^file (\S+) (\d+) (\S+)/mg;
    return \%model;
}

# What the cache has of a repository. Its files are links to blobs that are named by their sums.
sub cached {
    my ($repository) = @_;
    my ($revision) = content(cache_of($repository) . '/refs/main') =~ /(\w+)/ or return;
    my ($snapshot, @files) = cache_of($repository) . "/snapshots/$revision";
    my $note = sub {
        return unless -f;
        my $sum = basename(realpath($_));
        push @files, { path => substr($_, 1 + length $snapshot), size => -s $_,
            $sum =~ /^[0-9a-f]{64}$/ ? (sha256 => $sum) : $sum =~ /^[0-9a-f]{40}$/ ? (blob => $sum) : () };
    };
    find({ wanted => $note, no_chdir => 1 }, $snapshot) if -d $snapshot;
    my %shards;
    $_->{path} =~ /^(.*)-\d+-of-(\d+)\.safetensors$/ and ($shards{$1} //= $2)-- for @files;
    return if !@files || any { $_ } values %shards;
    print "$repository: the Hub gives no list of its files; those in the cache are taken, which may not be all\n";
    return { repository => $repository, revision => $revision, files => \@files };
}

sub listed {
    my ($repository) = @_;
    my $answer = File::Temp->new;
    my ($status, $http, $headers) = get("$endpoint/api/models/$repository", "$answer", '--silent');
    return cached($repository) // explain($repository, $status, $http) if $status;
    my $about = parsed("$answer", 'HASH');
    my $model = { repository => $repository, revision => $about->{sha} // 'main', files => [],
        licence => $about->{cardData}{license_name} // $about->{cardData}{license} };
    for (my $page = "$endpoint/api/models/$repository/tree/$model->{revision}?recursive=true"; $page;) {
        ($status, $http, $headers) = get($page, "$answer", '--silent');
        explain($repository, $status, $http) if $status;
        for my $file (grep { $_->{type} eq 'file' } @{ parsed("$answer", 'ARRAY') }) {
            my ($kind, $sum) = $file->{lfs} ? (sha256 => $file->{lfs}{oid}) : (blob => $file->{oid});
            push @{ $model->{files} }, { path => $file->{path}, size => $file->{size}, $sum =~ /^[0-9a-f]+$/ ? ($kind => $sum) : () };
        }
        $page = $headers =~ m{^link: <[^>]*?(/api/models/[^>]*)>; rel="next"}mi ? "$endpoint$1" : undef;
    }
    return $model;
}

# Repositories hold their weights several times: in other formats, as a variant like fp16, or as one file beside a pipeline's folders.
sub needed {
    my ($model, @without) = @_;
    my @files = grep { my $path = $_->{path}; !any { index($path, "$_/") == 0 } @without } @{ $model->{files} };
    for (@files) { fail "$model->{repository}: lists a file outside of its folder" if "/$_->{path}/" =~ m{/\.\./|//|[[:cntrl:]]} }
    my $variant = qr/\.(fp16|bf16|non_ema)[.-]/;
    my @weights = grep { /\.safetensors$/ } map { $_->{path} } @files;
    @weights or fail "$model->{repository}: has no safetensors; load it in Python, and save_pretrained(FOLDER) writes them";
    my %plain = map { dirname($_) => 1 } grep { !/$variant/ } @weights;
    my %described = map { dirname($_->{path}) => 1 } grep { basename($_->{path}) eq 'config.json' } @files;
    my $in_parts = any { $described{ dirname($_) } } @weights;
    return grep {
        my ($path, $folder) = ($_->{path}, dirname($_->{path}));
        $path =~ /\.safetensors/ ? !($path =~ $variant && $plain{$folder}) && ($described{$folder} || !$in_parts)
            : $path =~ /\.(json|txt|model)$|^LICEN[CS]E/
    } @files;
}

# ---------------------------------------------------------------- getting them

sub is_right {
    my ($file, $path) = @_;
    return 0 unless -f $path && -r _ && (-s _ || 0) == $file->{size};
    return Digest::SHA->new(256)->addfile($path, 'b')->hexdigest eq $file->{sha256} if $file->{sha256};
    return !$file->{blob} || Digest::SHA->new(1)->add("blob $file->{size}\0")->addfile($path, 'b')->hexdigest eq $file->{blob};
}

sub take_from_cache {
    my ($model, $file, $path) = @_;
    my $snapshots = cache_of($model->{repository}) . '/snapshots';
    opendir my $all, $snapshots or return 0;
    for my $revision ($file->{sha256} || $file->{blob} ? readdir $all : $model->{revision}) {
        my $there = "$snapshots/$revision/$file->{path}";
        next unless is_right($file, $there);
        print "  $file->{path}: from the cache of Hugging Face\n";
        unlink $path;
        return link(realpath($there), $path) || copy($there, $path) || explain($model->{repository}, 23, 0);
    }
    return 0;
}

sub download {
    my ($model, $file, $path) = @_;
    my $url = "$endpoint/$model->{repository}/resolve/$model->{revision}/" . $file->{path} =~ s{([^\w./-])}{sprintf '%%%02X', ord $1}ager;
    return if is_right($file, $path);
    unlink $path if (-s $path || 0) >= $file->{size};
    my $had = -s $path || 0;
    print "  $file->{path}", $had ? ", from byte $had\n" : "\n";
    my ($status, $http) = get($url, $path, qw(--continue-at -), -t STDERR && $file->{size} > 1e6 ? '--progress-bar' : '--silent');
    return if is_right($file, $path);
    explain($model->{repository}, $status, $http) if $status && $status != 33;    # 33: the server cannot go on in the middle
    unlink $path;
    return download($model, $file, $path) if $had;
    fail "$url: not the content that its checksum says; the download is removed, try again";
}

sub fetch {
    my ($model, $folder, @files) = @_;
    my $work = -d $folder ? $folder : "$folder.partial";
    my @lacking = grep { !is_right($_, "$work/$_->{path}") } @files;
    return if $work eq $folder && !@lacking;
    make_folder($work);
    open my $lock, '<', $work or fail "$work: $!";
    flock $lock, LOCK_EX | LOCK_NB or !$!{EWOULDBLOCK} or fail "$folder: another data/fetch is getting it; wait for that one";
    for my $file (@lacking) {
        my $path = "$work/$file->{path}";
        make_folder(dirname($path));
        take_from_cache($model, $file, "$path.partial") or download($model, $file, "$path.partial");
        rename "$path.partial", $path or fail "$path: $!";
    }
    rename $work, $folder or fail "$folder: $!";
}

my ($name, @without) = shift;
while (defined(my $word = shift)) {
    $word eq '--without' && @ARGV or fail "'$word' is one argument too many, expected --without FOLDER; data/fetch --help tells more";
    push @without, shift =~ s{/+$}{}r;
}
opendir my $lists, "$RealBin/models" or fail "$RealBin/models: $!";
my @names = sort map { /^(.*)\.files$/ } readdir $lists;
my $is_named = any { $_ eq $name } @names;
$is_named || $name =~ m{^[a-z0-9][\w.-]*/[a-z0-9][\w.-]*\z}ai
    or fail "'$name': an unknown data set, expected cifar10, or a model: " . join(', ', @names, 'OWNER/NAME');
my $model = $is_named ? pinned($name) : listed($name);
utf8::is_utf8($_->{path}) and utf8::encode($_->{path}) for @{ $model->{files} };
my @files = needed($model, @without);
my $folder = ($ENV{ORW_DATA} || $RealBin) . "/models/$name";
my $licence = $model->{licence} // 'see its page';
printf "%s: %.0f MB; licence: %s (%s)\n", $name, sum0(map { $_->{size} } @files) / 1e6, ref $licence eq 'ARRAY' ? "@$licence" : $licence,
    "$endpoint/$model->{repository}";
fetch($model, $folder, @files);
print "$folder: ", scalar @files, " files, verified\n";
