# rest.awk - where the ideal loop with alpha > 0 comes to rest: of samples of reward 1 and 0, two far modes, what share has the reward.
#
#   awk -v tau=3 -v alpha=0.3 -v from=0.5 -v normalise=mean -f analysis/theory/rest.awk
#
# `from` is the base model's share, `normalise` is weight.normalise (none by default). Each round learns the minimiser exactly,
# v* = (E[w u | x_t] + alpha v_ref) / (E[w | x_t] + alpha), and its flow draws the next round's samples. Modes at -c and c on a line:
# flows on a line keep their order, so that the share above 0 follows from the one starting point that ends between the modes.
# The mixture (w q + alpha q_ref) / (E[w] + alpha) rests at a smaller share. v* would be its flow only if the W2 term were taken on the base
# model's paths; it is taken on the policy's.
function logistic(x) { return x > 700 ? 1 : x < -700 ? 0 : 1 / (1 + exp(-x)) }
function velocity(x, t,    l, q, p, good, bad) {
    l = 2 * c * t * x / (1 - t) ^ 2
    q = logistic(l + log(share / (1 - share))) # what v_old would make of x, and v_ref
    p = logistic(l + log(from / (1 - from)))
    good = q * w1 + alpha * p; bad = (1 - q) * w0 + alpha * (1 - p)
    return (c * (good - bad) / (good + bad) - x) / (1 - t)
}
function ends_above(x,    k, t, h) { # midpoint rule
    h = 1 / steps
    for (k = 0; k < steps; k++) { t = k * h; x += h * velocity(x + h / 2 * velocity(x, t), t + h / 2) }
    return x > 0
}
function normal_above(x,    k, n, h, sum) { # Simpson's rule from 0 to x
    n = 200; h = x / n
    for (k = 0; k <= n; k++) sum += (k == 0 || k == n ? 1 : k % 2 ? 4 : 2) * exp(-(k * h) ^ 2 / 2)
    return 0.5 - sum * h / 3 / sqrt(8 * atan2(1, 1))
}
BEGIN {
    if (!(from > 0 && from < 1 && alpha > 0 && tau >= 0 && tau <= 100)) {
        print "rest.awk: expected -v from between 0 and 1, -v alpha above 0, -v tau from 0 to 100" > "/dev/stderr"
        exit 2
    }
    c = 3; steps = 400; share = from
    for (round = 1; round <= 200; round++) {
        W = normalise == "mean" ? share * exp(tau) + 1 - share : 1
        w1 = exp(tau) / W; w0 = 1 / W
        low = -8; high = 8
        for (halving = 0; halving < 30; halving++) { x = (low + high) / 2; if (ends_above(x)) high = x; else low = x }
        before = share; share = normal_above(low)
        if (share - before < 1e-5 && before - share < 1e-5) break
    }
    printf "%.4f after %d rounds\n", share, round
}
