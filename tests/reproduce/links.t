# shellcheck shell=sh
# links.t - every link and picture of every page leads to a file, and to a heading where it names one.
# shellcheck source=tests/tap.sh
. "$ORW_ROOT/tests/tap.sh"
links=$ORW_ROOT/tests/reproduce/links.pl

mkdir sub
cat > sub/other.md << 'END'
# What α means, in `orw`
## Twice
## Twice
```sh
# Comment
[code](nowhere.md)
```
[up](../page.md#top) [here](#twice-1) `[code](nowhere.md)` [outside](https://example.org/a#b)
END
cat > page.md << 'END'
# Top
[good](sub/other.md#what-α-means-in-orw) [file](gone.md) [heading](sub/other.md#comment) [own](#twice)
<img src="gone.png">
END
is "$(perl "$links" page.md sub/other.md 2>&1)" "page.md: gone.md: no such file
page.md: sub/other.md#comment: no such heading
page.md: #twice: no such heading
page.md: gone.png: no such file" "dead links are found, and only those"

found=$(cd "$ORW_ROOT" && find ./*.md analysis data docs examples experiments jobs packaging results/published scripts src tests \
    -path 'data/models/*/*' -prune -o -name '*.md' -exec perl "$links" {} + 2>&1)
is "$? $found" "0 " "no page has one"
done_testing
