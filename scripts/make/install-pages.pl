#!/usr/bin/env perl
# install-pages.pl FOLDER HOME PAGE... - rewrites the Markdown pages of an installation, which lies in FOLDER now and in HOME when it is
# used. Commands get their installed names, the suite's files their whole path, and a link to what is not installed becomes text.
# A command that needs the source becomes a comment. A line that speaks of the "source tree" keeps its commands.
use strict;
use warnings;
use File::Basename qw(dirname);

my ($folder, $home, @pages) = @ARGV;
my $word_begins = qr{(?<![\w./-])};
my $own_file = qr{(?:analysis|examples|experiments|jobs|scripts|data/models|results/published)/[\w./-]*};

sub needs_source {
    my ($line) = @_;
    return 1 if $line =~ m{^\s*(?:\w+=\S+\s+)*(?:make\b|git clone\b|cd orw\b|tests/)} || $line =~ m{${word_begins}packaging/};
    return scalar grep { !-e "$folder/$_" } $line =~ m{$word_begins(scripts/[\w.-]+)}g;
}

sub with_commands {
    my ($code) = @_;
    $code =~ s{$word_begins(?:\./)?build/bin/(?=\w)}{}g;
    $code =~ s{$word_begins(?:\./)?reproduce\.sh\b}{orw reproduce}g;
    $code =~ s{${word_begins}jobs/submit\.sh\b}{orw submit}g;
    $code =~ s{${word_begins}data/fetch(?![\w-])}{orw fetch}g;
    return $code;
}

sub with_paths {
    my ($code) = @_;
    $code =~ s{$word_begins($own_file)}{-e "$folder/$1" ? "$home/$1" : $1}ge;
    $code =~ s{-I ?include\b}{'-I ' . dirname(dirname($home)) . '/include'}ge;
    return $code;
}

sub in_block {
    my ($line) = @_;
    return needs_source($line) ? "# in the source tree: $line" : with_paths(with_commands($line));
}

sub in_sentence {
    my ($code) = @_;
    return "`$code` (in the source tree)" if needs_source($code);
    $code = with_commands($code);
    return '`' . ($code =~ / / ? with_paths($code) : $code) . '`';
}

sub link_or_text {
    my ($page, $link, $text, $target) = @_;
    my $path = $target =~ s/#.*//r;
    return $target =~ /^[a-z]+:/ || -e dirname($page) . "/$path" ? $link : "$text (in the source tree)";
}

for my $page (map { "$folder/$_" } @pages) {
    open my $file, '<', $page or die "$page: $!\n";
    my @lines = <$file>;
    my $is_block = 0;
    for my $line (@lines) {
        if ($line =~ /^\s*```/) {
            $is_block = !$is_block;
        } elsif ($is_block) {
            $line = in_block($line);
        } else {
            $line =~ s{`([^`]+)`|(?<= )(data/fetch)(?= )}{in_sentence("$+")}ge unless $line =~ /source tree/;
            $line =~ s/(!?\[([^]]*)\]\(([^)\s]+)\))/link_or_text($page, "$1", "$2", "$3")/ge;
        }
    }
    open $file, '>', $page or die "$page: $!\n";
    print $file @lines;
    close $file or die "$page: $!\n";
}
