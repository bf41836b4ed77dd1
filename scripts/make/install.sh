#!/bin/sh
# install.sh DESTDIR PREFIX DRIVER... - installs what stands in $BUILD, and makes nothing: the second half of `make install`, which says what
# everything was built with (CC, CFLAGS, LIBS, VERSION, SHARED, SONAME). Only what the source comes with goes along, no downloaded data.
set -eu
export LC_ALL=C
unset CDPATH
[ $# -ge 2 ] || { echo "install.sh: found $# arguments, expected DESTDIR PREFIX DRIVER..." >&2; exit 2; }
case $2 in /*) ;; *) echo "install.sh: PREFIX: found '$2', expected a path that begins with /" >&2; exit 2 ;; esac
root=$1$2
export ORW_HOME="${2%/}/share/orw" # as the pages name it
shift 2
[ -x "$BUILD/bin/orw" ] || { echo "install.sh: $BUILD/bin/orw: not found, expected what \`make build\` makes" >&2; exit 2; }
umask 022
share=$root/share
orw=$BUILD/bin/orw

folders='bin lib lib/pkgconfig include/orw share/man/man1 share/bash-completion/completions share/orw'
for folder in $folders; do
    folder=$root/$folder
    while [ ! -e "$folder" ]; do folder=$(dirname "$folder"); done
    if [ ! -d "$folder" ] || [ ! -w "$folder" ]; then
        echo "install.sh: $folder: cannot be written, expected a PREFIX of yours (PREFIX=\$HOME/.local), or sudo make install-built" >&2
        exit 2
    fi
done
for folder in $folders; do mkdir -p "$root/$folder"; done
install -m 755 "$orw" "$root/bin"
for driver in "$@"; do install -m 755 "$BUILD/bin/$driver" "$root/bin"; done
install -m 644 "$BUILD/liborw.a" "$root/lib"
if [ "${SHARED:-no}" = yes ]; then
    install -m 755 "$BUILD/$SONAME" "$root/lib"
    ln -sf "$SONAME" "$root/lib/liborw.so"
fi
rm -f "$root"/include/orw/*.h # earlier releases installed more
install -m 644 include/orw/*.h "$root/include/orw"

# MPI's flags are what its compiler wrapper would add: a program is built by any compiler.
mpi() { "$CC" -show | tr -s ' ' '\n' | sed 1d | grep -E -e "$1" | tr '\n' ' '; }
sed -e "s|@VERSION@|$VERSION|; s|@CFLAGS@|$CFLAGS $(mpi '^-[ID]')|; s|@LIBS@|$LIBS $(mpi '^-L|^-l|^-Wl,')|" scripts/make/orw.pc.in \
    > "$root/lib/pkgconfig/orw.pc"

# What serves only to build, test or publish stays behind.
shared_files() {
    find analysis docs examples jobs python results/published data/drawn data/mnist data/sprites packaging/licences -type f \
        ! -name '*.pyc' ! -path jobs/site.conf
    find data data/models -maxdepth 1 -type f \( -path 'data/models/*' -o -name 'fetch*' -o -name README.md -o -name SHA256SUMS \)
    find experiments -type f ! -name '*.[ch]' ! -name '*.pyc'
    find scripts -maxdepth 1 -type f
    printf '%s\n' ./*.md CITATION.cff LICENSE pyproject.toml reproduce.sh | grep -v CONTRIBUTING
    [ -e "$share/orw/jobs/site.conf" ] || echo jobs/site.conf # a site's edits outlive an update
}
files=$(shared_files)
rm -rf "$share/orw/results/published" # `verify` accepts nothing there that an earlier version left
printf '%s\n' "$files" | xargs -d '\n' cp -P --parents --remove-destination -t "$share/orw"
cp tests/install/toy.c "$share/orw/examples"
chmod -R u=rwX,go=rX "$share/orw" # whatever the umask that the source was fetched under
# Files with a checksum stay as they are.
printf '%s\n' "$files" | grep '\.md$' | grep -v -e '^results/' -e '^data/sprites/' | xargs -d '\n' scripts/make/install-pages.pl "$share/orw" "$ORW_HOME"

# Pages and completion are what the programs say of themselves.
man() { page=$1; shift; scripts/make/man.sh "$VERSION" "$@" > "$share/man/man1/$page.1"; }
man orw "online reward-weighted fine-tuning of flow matching" "$orw"
"$orw" --help | sed -n 's/^  \([a-z][a-z-]*\)  *\(.*\)/\1 \2/p' | while read -r command title; do
    man "orw-$command" "$title" "$orw" "$command"
done
for driver in "$@"; do man "$driver" "$("$BUILD/bin/$driver" --help | sed -n '1s/^[^-]*- //p')" "$BUILD/bin/$driver"; done
completions=$share/bash-completion/completions
scripts/make/completion.sh "$BUILD/bin" "$@" > "$completions/orw"
for driver in "$@"; do ln -sf orw "$completions/$driver"; done # bash looks for the command's name
echo "installed in $root"
