# scaling.awk - the cost model of docs/performance.md: awk -f src/parallel/scaling.awk [-v NAME=VALUE ...] /dev/null prints its tables from the
# inputs below, all measured on one machine but those of the network. Put yours in their place: `orw bench` measures them.
#
# Seconds on an AMD EPYC (AVX-512, 113 GFLOP/s a core), medians:
#   forward                      one image: orw bench --filter unet --batch 1
#   train_sample, train_fixed    per image and per shard, from the same at --batch 4 and --batch 1, without adam
#   adam, average, add           orw_optimiser_step, orw_moving_average, clearing and adding a vector; best of 5
#   norm                         the part of adam that sums squares: taken as 0.76 of average, their ratio on a Skylake Xeon
#   memory_rate, memory_latency  orw bench --filter allreduce on 2 ranks; assumed to hold for all ranks of a node
#   disk_rate                    902 MB written and synced
# steps, the batch and the checkpoints' intervals are those of experiments/target_image/paper.conf.

function input(name, value) { return name == "" ? value : name }

function log2(n) { return log(n) / log(2) }
function latency(n, m) { return n > m ? network_latency : memory_latency }

# Seconds in which a node receives the other nodes' parts of P floats, on n ranks of which m neighbours share a node.
function across(n, m) { return (1 - m / n) * 4 * P / network_rate }

# memory_rate spreads the additions over both halves of an all-reduce, but the reduce-scatter makes them all. Adding a
# vector takes as long as averaging one.
function reduce_scatter(n, m) {
    return (1 - 1 / m) * 4 * P / memory_rate + (1 - 1 / n) * average / 2 + across(n, m) + log2(n) * slabs * latency(n, m)
}

# Ranks that share the weights only wait for each other. Otherwise each receives all slices but its own.
function all_gather(n, m) {
    return across(n, m) + (n / m - 1 + log2(m)) * latency(n, m) + (shared || m == 1 ? 0 : (1 - 1 / m) * 4 * P / memory_rate)
}

# The passes of a rank with `shards` shards of one sample.
function passes(shards, reference) { return shards * (train_fixed + train_sample + add + (reference ? forward : 0)) }

# The gradient's norm visits the ranks one after the other; the rest of the step is divided.
function optimiser(n, m) { return norm + (n - 1 + log2(n)) * latency(n, m) + (adam - norm + average) / n }

# The weights are gathered on every node and the two moments on rank 0, which writes.
function checkpoint(n, m, rate) {
    rate = n > m && network_rate < memory_rate ? network_rate : memory_rate
    return (2 + tuning) * all_gather(n, m) + (1 - 1 / n) * 8 * P / rate + vectors * 4 * P / disk_rate
}

# Seconds of an update (and, tuning, of the round around it) on n ranks with `shards` shards each; its parts in part[].
function seconds(n, shards, m) {
    m = n < per_node ? n : per_node
    part[1] = tuning ? shards * steps * forward : 0
    part[2] = passes(shards, tuning)
    part[3] = reduce_scatter(n, m) + (1 + tuning) * all_gather(n, m) # a round also gathers the average
    part[4] = optimiser(n, m)
    part[5] = checkpoint(n, m) / every
    return part[1] + part[2] + part[3] + part[4] + part[5]
}

# Efficiency: against one rank with the same batch, or, where the batch grows with the ranks, with its own sample.
function table(title, weak, n, one, total) {
    printf "\n%s\n\n| ranks | batch | sampling | passes | communication | optimiser | checkpoint | seconds | efficiency |\n", title
    print "| --- | --- | --- | --- | --- | --- | --- | --- | --- |"
    one = seconds(1, weak ? 1 : 64)
    for (n = 1; n <= (weak ? 1024 : 64); n *= (weak && n >= 64 ? 16 : weak ? 8 : 4)) {
        total = seconds(n, weak ? 1 : 64 / n)
        printf "| %d | %d | %.3g | %.3g | %.3g | %.3g | %.3g | %.3g | %.0f %% |\n", n, weak ? n : 64, part[1], part[2], part[3],
            part[4], part[5], total, 100 * one / total / (weak ? 1 : n)
    }
}

function cifar() {
    P = 35746307
    forward = 0.102; train_sample = 0.217; train_fixed = 0.140; adam = 0.144; average = 0.0145; add = 0.0205; norm = 0.011
}

function mnist() {
    P = 1075361
    forward = 0.00722; train_sample = 0.0182; train_fixed = 0.0060; adam = 0.0039; average = 0.0004; add = 0.0004; norm = 0.0003
}

function network(title) {
    slabs = int((P + 4194303) / 4194304)
    tuning = 1; vectors = 6; every = 25
    table(title ", fine-tuning: one round of 64 samples, one update", 0)
    table(title ", fine-tuning: one round of a sample per rank, one update", 1)
    tuning = 0; vectors = 4; every = 250
    table(title ", pre-training: one update of 64 images", 0)
    table(title ", pre-training: one update of an image per rank", 1)
}

# Of so many pieces of equal length, the share that the busiest of n ranks has.
function busiest(pieces, n) { return int((pieces + n - 1) / n) / pieces }

# Four ranks learn. Four more compute v_old and v_ref meanwhile, but for a round's first update. The optimiser's step
# counts among the passes, although all ranks share it.
function tune_updates(n, ahead, own) {
    ahead = n >= 8 ? fixed * (1 - rounds / updates) : 0
    own = gradient - ahead
    return (own > ahead ? own : ahead) * busiest(4, n) + (n > 1) * updates * reduce_scatter(n, n)
}

# Seconds of a whole `orw tune` on n cores of one node.
function tune_seconds(n) {
    slabs = int((P + 4194303) / 4194304)
    return drawing * busiest(batch_pieces, n) + tune_updates(n) + evaluations * busiest(evaluation_pieces, n) + outputs / n + serial
}

function tune_row(title, n) {
    printf "| %s | %d | %d | %d | %d | %d |", title, drawing, gradient, evaluations, outputs, serial
    for (n = 2; n <= 8; n *= 2) printf " %.1f |", tune_seconds(1) / tune_seconds(n)
    print ""
}

# Seconds on one core of a Zen 3, with the settings of examples/tune-*.conf:
#   drawing, gradient   the columns sample + score and gradient of the run's table `timing`
#   fixed               the part of gradient for v_old and v_ref, from how it grows once they are two networks
#   evaluations         of the base model and of the policy, from the times of the log's lines
#   outputs, serial     the rest, with the export and the judge: what a second core halves, and what it does not
# The text's run shared the machine with another. Its serial part, and its cost of v_old per sample, are the first row's,
# and the base model's evaluation is taken to last as long as the policy's.
function tune_table() {
    print "\n| `orw tune` | drawing and scoring | updates | evaluations | export and judge | serial | 2 cores | 4 cores | 8 cores |"
    print "|---|---|---|---|---|---|---|---|---|"
    cifar(); rounds = 8; updates = 192; batch_pieces = 8; evaluation_pieces = 12
    drawing = 188; gradient = 564; fixed = 246; evaluations = 166; outputs = 56; serial = 18
    tune_row("`ddpm-cifar10`")
    rounds = 6; updates = 114; batch_pieces = 16; evaluation_pieces = 8
    drawing = 353; gradient = 568; fixed = 125; evaluations = 116; outputs = 23; serial = 18
    tune_row("the same with `--text`")
    mnist(); rounds = 8; updates = 256; batch_pieces = 16; evaluation_pieces = 8
    drawing = 36; gradient = 69; fixed = 33; evaluations = 5; outputs = 0; serial = 6
    tune_row("`digits`, a flow in pixels")
}

BEGIN {
    steps = input(steps, 99)                          # solver steps per sample, Euler
    per_node = input(per_node, 32)                    # ranks on a node, a power of two
    shared = input(shared, 1)                         # 0: shared memory has no room for the weights
    memory_latency = input(memory_latency, 0.55e-6)   # s per message between two ranks of a node
    memory_rate = input(memory_rate, 3.4e9)           # bytes/s of one rank sending, adding included
    network_latency = input(network_latency, 2e-6)    # s; assumed
    network_rate = input(network_rate, 12.5e9)        # bytes/s of one node; assumed: 100 Gbit/s
    disk_rate = input(disk_rate, 106e6)               # bytes/s of one file, synced
    cifar(); network("CIFAR-10 U-Net, 35,746,307 parameters")
    mnist(); network("MNIST U-Net, 1,075,361 parameters")
    tune_table()
}
