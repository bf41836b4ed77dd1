# recipes.t - packaging/: that the recipes are well formed, of this version, and know what the suite needs.
. "$ORW_ROOT/tests/tap.sh"
cd "$ORW_ROOT" || exit
version=$(sed -n 's/^version: *//p' CITATION.cff)
for recipe in packaging/orw.def packaging/spack/package.py packaging/*.eb packaging/conda/recipe.yaml packaging/debian/changelog CHANGES.md; do
    like "$(cat "$recipe")" "0*$version" "$recipe is of version $version"
done
for recipe in packaging/orw.def packaging/spack/package.py; do
    like "$(head -n 1 "$recipe")" "^# UNTESTED" "$recipe says that it is untested"
done
for recipe in packaging/spack/package.py packaging/*.eb packaging/conda/recipe.yaml packaging/conda.yml packaging/debian/control; do
    missing=$(for module in $(sed -n 's/^PACKAGES *:=//p' Makefile | sed 's/ lib/ /g; s/openssl/ssl/') hdf5 sentencepiece gnuplot; do
        grep -v '^#' "$recipe" | grep -q -i -e "$module" || echo "$module"
    done)
    is "$missing" "" "$recipe names every library of the Makefile"
done
missing=$(. scripts/needs.sh && needs_list | while read -r _ _ package; do grep -q -w -e "$package" packaging/orw.def || echo "$package"; done)
is "$missing" "" "Apptainer's installs all of Debian's packages that reproduce.sh would"
for text in packaging/licences/*; do
    like "$(sed -n '/license_file/,$p' packaging/conda/recipe.yaml)" "- $text$" "conda's package has $text"
    case $text in */Apache-2.0.txt) continue ;; esac # Debian has it in common-licenses
    case $(sed 's/^ \.$//' packaging/debian/copyright | tr -d ' \n') in *"$(tr -d ' \n' < "$text")"*) ;; *) false ;; esac
    report $? "and Debian's, verbatim"
done
python=$(command -v python3) || python=
if [ "$python" ]; then
    for recipe in packaging/spack/package.py packaging/*.eb; do
        "$python" -c 'import ast, sys; ast.parse(open(sys.argv[1]).read())' "$recipe"
        report $? "$recipe is Python"
    done
else
    skip "python3 is not installed"
fi
done_testing
