# keys.awk - docs/keys.md, from the rows that `finetune --markdown` and then `sd3 --markdown` print, each in a file.
BEGIN {
    FS = " [|] "
    mains = split("reward reward.piece base.init data.set data.size weight.tau weight.normalise weight.best_of weight.control_variate " \
        "finetune.rounds finetune.batch finetune.updates_per_round finetune.rate behaviour.ema solver.kind solver.steps " \
        "evaluate.every evaluate.count evaluate.metrics parallel.shards", main, " ")
    for (i = 1; i <= mains; i++) is_main[main[i]] = 1
    # A key stands under the first heading that its name matches.
    heading("", "^(classifier_.|class_encoder|sprites|quality)[.]|^run[.](method|alpha|seed)$")
    heading("Experiments", "^(experiment|run|parallel|checkpoint|samples|policies)[.]")
    heading("Rewards", "^(reward|clip|python|even_digit)[.]")
    heading("Data", "^data[.]")
    heading("The base model and its pre-training", "^(base|pretrain)[.]|^model[.](precision|classes)$|^autoencoder[.](latent|init)$")
    heading("", "^(model|autoencoder)[.]")
    heading("Sampling", "^(solver|sampler)[.]")
    heading("Fine-tuning", "^(finetune|weight|behaviour)[.]")
    heading("Evaluation", "^(evaluate|blank|real_distance|dino|alike|precision)[.]")
    heading("Stable Diffusion 3, with the driver sd3", "^(sd3|lora)[.]")
    heading("Other methods", ".")
}

function heading(words, names) {
    title[++headings] = words
    pattern[headings] = names
}

function table(words, rows) {
    printf "\n## %s\n\n| key | default | meaning |\n|---|---|---|\n%s", words, rows
}

# The cells are key, type, default, unit and meaning.
/^[|] `/ {
    key = $1
    gsub(/[|` ]/, "", key)
    if (key in row) next
    sub(/ [|]$/, "", $5)
    choices = $2
    if (sub(/^one of /, "", choices)) {
        gsub(/\\[|]/, ", ", choices)
        $3 = $3 " (of " choices ")"
    } else if ($4 != "" && $3 != "" && $3 != "`0`") {
        $3 = $3 " (" $4 ")"
    }
    row[key] = "| `" key "` | " $3 " | " $5 " |\n"
    if (key in is_main) next
    for (i = 1; key !~ pattern[i]; i++) continue
    rows_of[i] = rows_of[i] row[key]
}

END {
    print "# Configuration keys\n\n<!-- written by scripts/dev/update-readme.sh from what the programs declare: do not edit -->\n"
    print "Keys stand in an INI file, as `name = value` under `[section]`, and `--set section.name=value` overrides them. Unknown keys are refused."
    print "The method, α and seeds of the runs stand in [sections `[run.NAME]`](start.md#groups-of-runs).\n"
    print "The defaults here are those of your own experiments, whereas [`orw tune`](tune.md#starting-points) chooses others. `orw run CONFIG --print-config` prints the values in use."
    print "`orw run CONFIG --help` prints every key with its range, including those that this page leaves out: the small networks, the synthetic pictures and the theory."
    for (i = 1; i <= mains; i++) {
        if (!(main[i] in row)) {
            print "keys.awk: " main[i] ": not declared, expected a key of finetune" > "/dev/stderr"
            exit 2
        }
        first = first row[main[i]]
    }
    table("The keys that most experiments need", first)
    for (i = 1; i <= headings; i++) if (title[i] != "") table(title[i], rows_of[i])
}
