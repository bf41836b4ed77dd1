# tutorial.t - every command of docs/start.md, with fewer updates.
. "$ORW_ROOT/tests/tap.sh"
own_path=$PATH
has_python numpy || skip_all "no Python with NumPy: scripts/dev/python.sh makes one"
page=$ORW_ROOT/docs/start.md

# blocks LANGUAGE: the lines of the page's blocks of it, one block a file LANGUAGE.N.
blocks() {
    awk -v language="$1" '$0 == "```" language { n++; on = 1; next } $0 == "```" { on = 0 } on { print > (language "." n) }' "$page"
}
for language in sh python ini markdown csv; do blocks $language; done
mkdir mine mocks
"$ORW_ROOT/tests/smoke" few > /dev/null # digits stand in for the garments
for program in sbatch squeue sinfo scancel; do printf '#!/bin/sh\n' > mocks/$program; done
chmod +x mocks/*
PATH=$BUILD/bin:$PWD/mocks:$PATH
cp python.1 mine/flat.py
cp markdown.1 mine/README.md
cp csv.1 mine/my.figures.csv
cp csv.2 mine/my.checks.csv
sed 's/^updates = .*/updates = 4/; s/^\(batch\|count\) = .*/\1 = 8/; s/^\(rounds\|solver.steps\) = .*/\1 = 2/; s/^alpha = .*/alpha = 0.3/; s/^seed = 1/seed = 1, 2, 3/
    s/^latent = .*/&\nupdates = 4/; s/^claims = .*/&, update rises, count below 8, nothing falls/' ini.1 > mine/my.conf
commands() { # commands BLOCK...
    sed 's,idx:/usr[^ ]*,idx:few/digits,; s/rounds=50/rounds=3/; s/^orw submit .*/& --dry-run/' "$@" > lines
    while IFS= read -r line; do
        case $line in 'orw report'*) command -v gnuplot > /dev/null || { skip "gnuplot is not installed"; continue; } ;; esac
        sh -c "$line" > line.log 2>&1 < /dev/null
        report $? "$line" || sed 's/^/# /' line.log
    done < lines
}
commands sh.1 sh.2 sh.3 sh.4
like "$(cat line.log)" "array=1-3 " "a job array has a task for each run"
is "$(find drawn -name '*.png' | wc -l | tr -d ' ')" 16 "sixteen pictures were drawn"
if command -v gnuplot > /dev/null; then
    exists results/mine/figures/flat/reward_vs_distance.svg "the frontier"
    exists results/mine/figures/flat/blank_vs_update.svg "a curve of what is claimed"
    for words in '<h2>Flat things' 'without making them blank' '>update rises<' '>holds<' '>count below 8<' '>fails<' 'column nothing' \
        '<h3>Reward against variety' '<h3>The top gets darker <span'; do
        grep -q "$words" results/mine/report.html
        report $? "the report has: $words"
    done
    is "$(grep -c -e '>C1[ <]' -e 'published evidence' results/mine/report.html)" 0 "and no verdict on the paper"
    is "$(awk -F '\t' '$1 == "own" && $2 ~ /^(update|count)/ { print $2 "|" $3 "|" $9 "|" $16 }' results/mine/claims.tsv | paste -sd ' ')" \
        "update rises|alpha=0.3|holds|flat count below 8|alpha=0.3|fails|flat" "and claims.tsv has what is claimed"
fi
cat ini.2 >> mine/my.conf
commands sh.5
like "$(cat line.log)" '^--run collapse/alpha0.3-seed2$' "a line for each run"
left_out() { ORW=$BUILD/bin/orw "$ORW_ROOT/analysis/steps.pl" export draw --out results/mine --only flat/none 2>&1 | sed 's/.*: //' | uniq -c | tr -s ' '; }
is "$(left_out)" "" "runs of several groups stand in one figure"
commands sh.6
like "$(cat line.log)" '^no-reward ' "the controls are listed"
commands sh.7
exists results/mine/flat/runs/orw-alpha0.3-seed1.replaced-1 "the shorter runs stay"
like "$(left_out)" "^ 3 finetune.rounds$" "longer and shorter runs do not"
orw run mine/my.conf --out results/mine --run collapse/alpha0-seed1 --set pretrain.updates=5 2> line.log
like "$(left_out)" "^ 6 made from other data, models or rewards" "nor do runs from an earlier base model"

fails "experiment.name: found '../up'" "a name that is a path" orw run mine/my.conf --set experiment.name=../up
fails "experiment.name: found 'figures'" "a name that is taken" orw run mine/my.conf --set experiment.name=figures
fails "experiment.claims: found 'count below'" "a claim without its number" orw run mine/my.conf --set "experiment.claims=count rises, count below"
fails "none.conf" "no such file" orw run --out there none.conf
cp "$ORW_ROOT/experiments/steering/smoke.conf" copy.conf
is "$(orw run copy.conf --identities)" "$(steering copy.conf --identities)" "a copy of a profile is run by its driver"

# ---- the same experiment, from a network of TorchCFM
python=${ORW_PYTHON:-$ORW_ROOT/build/oracles/bin/python}
[ -x "$python" ] || python=$(PATH=$own_path command -v python3)
if "$python" -c 'import torch, torchcfm, safetensors' 2> /dev/null; then
    OMP_NUM_THREADS=1 "$python" > torch.log 2>&1 << 'END'
from safetensors.torch import save_file
from torchcfm.models.unet.unet import UNetModelWrapper

net = UNetModelWrapper(dim=(1, 28, 28), num_channels=32, num_res_blocks=1, channel_mult=[1, 2], attention_resolutions="14")
save_file({k: v.float().contiguous() for k, v in net.state_dict().items()}, "mine.safetensors",
          {"model": "torchcfm.UNetModelWrapper", "in_channels": "1", "height": "28", "width": "28", "num_channels": "32",
           "num_res_blocks": "1", "channel_mult": "1,2", "attention_resolutions": "14", "num_heads": "1"})
END
    report $? "TorchCFM saves its network: $(tail -n 1 torch.log)"
    sed -i "/^latent = /{n;d}" mine/my.conf
    orw import mine.safetensors mine.h5 > torch.log 2>&1 &&
        orw run mine/my.conf --out results/torch --run main --set autoencoder.latent= --set data.set=none --set base.init=mine.h5 > torch.log 2>&1
    report $? "which is imported and fine-tuned: $(tail -n 1 torch.log)"
else
    skip "$python has no PyTorch, TorchCFM and safetensors: scripts/dev/oracles.sh installs them"
fi
done_testing
