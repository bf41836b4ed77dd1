# layout.t - the report in a real browser: nothing is wider than the screen at 400 and at 1,400 pixels, folded and unfolded.
. "$ORW_ROOT/tests/tap.sh"
browser=$(command -v chromium || command -v chromium-browser || command -v google-chrome) || skip_all "no Chromium is installed"

# A world with long words wherever words come from.
long=$(printf 'x%.0s' $(seq 200))
needs gnuplot
svg_only
"$ORW_ROOT/tests/analysis/world.pl" out target_image << END
* reward=even_digit base.init=$long weight.tau=10 weight.normalise=none watched_p_even:0.5:0.995 judge_even:0.5:0.99 judge_confidence:0.96:0.96
orw orw 0 reward.text=$long
offline offline 0 watched_p_even:0.5:0.9
END
for file in out/figures/data/target_image/runs/*/provenance.tsv; do printf 'data.train\t%s sha256 00\ncpu\t%s\n' "$long" "$long" >> "$file"; done
"$ORW_ROOT/analysis/steps.pl" draw report --out out --only target_image/figure-2 > /dev/null
cat > frame.html <<'END_PAGE'
<body><script>
function measure(width, open) { return new Promise(done => {
    const frame = document.createElement("iframe");
    frame.style.width = width + "px"; frame.style.height = "900px"; frame.src = "out/report.html";
    frame.onload = () => { const d = frame.contentDocument;
        if (open) d.querySelectorAll("details").forEach(e => e.open = true);
        done(width + (open ? " unfolded " : " folded ") + (d.documentElement.scrollWidth <= d.documentElement.clientWidth ? "fits" : "is " + d.documentElement.scrollWidth)
            + " " + d.querySelectorAll(".panel img").length + " curves"); };
    document.body.append(frame); }) }
(async () => { const told = []; for (const w of [400, 1400]) for (const open of [false, true]) told.push(await measure(w, open));
    document.body.innerHTML = "<pre>" + told.join("\n") + "</pre>"; })();
</script></body>
END_PAGE
HOME=$PWD timeout 120 "$browser" --headless=new --no-sandbox --disable-gpu --allow-file-access-from-files --user-data-dir="$PWD/profile" \
    --virtual-time-budget=20000 --dump-dom "file://$PWD/frame.html" > dom 2> browser.err
is "$(sed -n 's/.*<pre>//; s/<\/pre>.*//; /^[14]/p' dom)" "400 folded fits 1 curves
400 unfolded fits 1 curves
1400 folded fits 1 curves
1400 unfolded fits 1 curves" "nothing is wider than the screen, and the curve is there"

done_testing
