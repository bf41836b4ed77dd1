/* options.c - the keys of fine-tuning, which settings.c reads. */
#include "fit/sections.h"
#include "loop.h"

const orw_option orw_finetune_options[] = {
    {"finetune.rounds", ORW_INT, "rounds", "60", 1, 1e9, NULL,
     "length of fine-tuning; each round draws, scores, weights and trains on one batch", ORW_STAGE_FINETUNE},
    {"finetune.updates_per_round", ORW_INT, "updates", "4", 1, 1e6, NULL, "gradient steps on one batch of samples",
     ORW_STAGE_FINETUNE},
    {"finetune.batch", ORW_INT, "samples", "64", 1, 1e6, NULL, "global batch: samples drawn and scored per round",
     ORW_STAGE_FINETUNE},
    {"finetune.minibatch", ORW_INT, "samples", "0", 0, 1e6, NULL,
     "each update takes so many of the round's samples, chosen by weight (importance sampling): the same gradient in "
     "expectation, and far "
     "cheaper where few samples have the weight. A multiple of parallel.shards, up to finetune.batch; 0: all of them",
     ORW_STAGE_FINETUNE},
    {"finetune.coupling", ORW_CHOICE, "", "independent", 0, 0, "independent|optimal",
     "how noise and samples are paired; optimal: as by pretrain.coupling, and each sample keeps its weight. Only for "
     "methods with the paper's loss, without the control variate",
     ORW_STAGE_FINETUNE},
    {"finetune.relabel", ORW_BOOL, "", "false", 0, 0, NULL,
     "with prompts and a minibatch: every sample is scored under every prompt, and teaches those that it fits",
     ORW_STAGE_FINETUNE},
    {"finetune.calls", ORW_INT, "calls", "0", 0, 1e7, NULL,
     "tables only: a budget of reward calls, one for each design, in place of finetune.rounds and evaluate.every. "
     "best.csv ranks the designs, and --extend raises the budget (docs/tables.md). 0: off",
     ORW_STAGE_FINETUNE},
    {"finetune.call_limit", ORW_INT, "calls", "0", 0, 1e9, NULL,
     "without finetune.calls: end a run before finetune.rounds if another round would score more samples than this, "
     "counting evaluations and what restarts have repeated. --extend with a larger limit continues it. 0: no limit",
     ORW_INCIDENTAL},
    {"finetune.patience", ORW_INT, "rounds", "0", 0, 1e9, NULL,
     "under weight.best_of: end a run whose weights reach the target when its win rate over this many rounds is hardly "
     "above that of as many before, but not before finetune.decay_rounds. --extend with 0 continues it. 0: never",
     ORW_INCIDENTAL},
    {"finetune.replay", ORW_INT, "designs", "0", 0, 1e7, NULL,
     "on a budget: updates draw finetune.minibatch designs, any number, from all that were scored, with weights "
     "exp(-rank / replay) in place of the method's. 0: off",
     ORW_STAGE_FINETUNE},
    {"finetune.screen", ORW_INT, "", "1", 1, 1000, NULL,
     "on a budget: a round draws this many times finetune.batch candidates; a Gaussian process chooses among them, "
     "rows of the table and changes of the best designs. 1: off",
     ORW_STAGE_FINETUNE},
    {"finetune.spacing", ORW_REAL, "", "0.15", 0, 100, NULL,
     "screening prefers candidates at least this far from every scored design, as the root mean square over "
     "encoded columns",
     ORW_STAGE_FINETUNE},
    {"weight.target_ess", ORW_REAL, "", "0", 0, 0.99, NULL,
     "choose tau in each round so that the effective sample size of the weights is this share of the batch, whatever "
     "the reward's scale; try 0.7. Weights then have mean 1, and weight.tau only matters if it is 0, for no reward; "
     "with "
     "a weight.control_variate of 1 or more the weights then go to random samples. 0: off",
     ORW_STAGE_FINETUNE},
    {"weight.best_of", ORW_INT, "samples", "0", 0, 1e4, NULL,
     "come to rest where one sample is as good as the best of this many of the base model for its prompt. The weights "
     "follow from the rewards' ranks, and weight.target_ess, or else 0.5, is their least effective sample size "
     "(docs/methods.md). 0: off",
     ORW_STAGE_FINETUNE},
    {"weight.base_samples", ORW_INT, "samples", "1024", 0, 1e6, NULL,
     "under weight.best_of: the first rounds draw from the base model until F has this many samples, and at least "
     "weight.best_of for each prompt, as far as a quarter of finetune.decay_rounds allows. They are learnt from like "
     "any others",
     ORW_STAGE_FINETUNE},
    {"weight.base_ess", ORW_REAL, "", "0", 0, 0.99, NULL,
     "under weight.best_of: the least effective sample size, as a share of the batch, in rounds that draw from the "
     "base model; they then use neither alpha nor the control variate, and go on for three quarters of the learning "
     "rate's decay if most of them can be weighted to the target. A minibatch takes samples of all these rounds. That "
     "keeps more diversity, and takes more calls; "
     "try 0.05. 0: off",
     ORW_STAGE_FINETUNE},
    {"finetune.target_distance", ORW_REAL, "", "0", 0, 1e9, NULL,
     "adjust alpha after each round, between 0.1 and 100 times the run's, so that the velocity distance in training "
     "(loss_w2) approaches this value. 0: off",
     ORW_STAGE_FINETUNE},
    TIME_OPTIONS("finetune", ORW_STAGE_FINETUNE, "distribution of t in the loss (the W2 bound assumes uniform)"),
    OPTIMISER_OPTIONS("finetune", ORW_STAGE_FINETUNE, "4e-4", "0", "1", "0", "0.999", "1"),
    {"finetune.optimiser", ORW_CHOICE, "", "adamw", 0, 0, "adamw|muon",
     "as pretrain.optimiser; both take finetune.rate", ORW_STAGE_FINETUNE},
    {"finetune.gain", ORW_REAL, "", "4", 1, 1e6, NULL,
     "diffusion models only: the loss is weighted by t so that an error of the network counts at most this many times; "
     "for predicted noise the weight is min(1, gain t)^2",
     ORW_STAGE_FINETUNE},
    {"finetune.blend_until", ORW_REAL, "", "0", 0, 1, NULL,
     "diffusion models only: before this t the policy is v_ref + (t / blend_until)^2 (v - v_ref), so that the "
     "optimiser's noise does not tint the samples; try 0.1. 0: off",
     ORW_STAGE_FINETUNE},
    {"finetune.solver_steps", ORW_INT, "steps", "0", 0, 10000, NULL,
     "solver steps for the training samples; evaluations keep solver.steps. Fewer steps need the control variate, "
     "without which their error is learnt. 0: solver.steps",
     ORW_STAGE_FINETUNE},
    {"finetune.projection", ORW_REAL, "", "0", 0, 1, NULL,
     "share of the target's component along the predicted image that is removed, against oversaturation; methods that "
     "train on the steps of rollouts ignore it. 0: off",
     ORW_STAGE_FINETUNE},
    {"finetune.decay_rounds", ORW_INT, "rounds", "0", 0, 1e9, NULL,
     "in a longer run, the cosine decay ends after this many rounds, and the learning rate then falls as 1 / step^2, "
     "so more rounds do not change the earlier ones. With weight.control_variate and without weight.best_of, methods "
     "with the loss of orw then stop refreshing v_old. In other runs that variate is then at most 1 + alpha, or 1 for "
     "raw weights, unless its limit is local. 0: the decay ends with the run",
     ORW_STAGE_FINETUNE},
    {"finetune.clamp", ORW_BOOL, "", "false", 0, 0, NULL,
     "cut the pixels of samples off at black and white, -1 and 1, before they are scored, learnt or measured, as the "
     "authors' code does. In a flow of pixels the default is true",
     ORW_STAGE_FINETUNE},
    {"finetune.on_nan", ORW_CHOICE, "", "stop", 0, 0, "stop|skip|worst",
     "a sample whose reward or loss is not finite: stop names its round, index and seed; skip leaves it out; "
     "worst gives a sample without a score a reward just below the lowest of its batch, and is skip otherwise",
     ORW_STAGE_EVALUATE},
    {"behaviour.refresh", ORW_INT, "updates", "1", 1, 1e9, NULL,
     "interval at which the sampling policy v_old is refreshed from the trained one, at the end of a round",
     ORW_STAGE_FINETUNE},
    {"behaviour.ema", ORW_REAL, "", "0.95", 0, 0.99999999, NULL,
     "decay per update of the moving average (EMA) of the policy that becomes v_old and is evaluated; 0: the policy "
     "itself",
     ORW_STAGE_FINETUNE},
    {"evaluate.every", ORW_INT, "rounds", "10", 1, 1e9, NULL,
     "evaluation interval; a run is also evaluated at its start and end", ORW_STAGE_FINETUNE},
    {"evaluate.count", ORW_INT, "samples", "256", 2, 1e7, NULL, "samples drawn for each evaluation",
     ORW_STAGE_EVALUATE},
    {"evaluate.seed", ORW_INT, "", "90001", 0, 2147483647, NULL, "seed of all evaluations, never used in training",
     ORW_STAGE_EVALUATE},
    {"evaluate.trajectory", ORW_BOOL, "", "false", 0, 0, NULL,
     "also measure the distance to v_ref along the policy's own ODE paths", ORW_STAGE_EVALUATE},
    {"evaluate.trajectory_every", ORW_INT, "rounds", "1", 1, 1e9, NULL,
     "that distance costs twice the drawing of the samples: measure it only in evaluations after a multiple of so "
     "many rounds, and in the last",
     ORW_STAGE_EVALUATE},
    {"evaluate.time_from", ORW_REAL, "", "0", 0, 0.99, NULL,
     "the velocity distance is the mean over t from here to 1. A diffusion model's velocity magnifies an error of its "
     "network by 1 / t, so that times near 0 would decide it",
     ORW_STAGE_EVALUATE},
    {"parallel.piece", ORW_INT, "samples", "0", 0, 1e7, NULL,
     "samples that are drawn, scored or measured at a time; a signal is heeded between pieces, and the memory of "
     "sampling goes by them. 0: the largest power of two with 32,768 numbers at most, 8 images of 32 x 32 x 3",
     ORW_STAGE_EVALUATE},
    {"checkpoint.seconds", ORW_REAL, "s", "300", 0, 1e9, NULL,
     "fine-tuning also writes a checkpoint when the last one is so old, in the middle of a round or an evaluation too",
     ORW_INCIDENTAL},
    {"samples.every", ORW_INT, "rounds", "20", 0, 1e9, NULL,
     "interval for saving training samples; 0: save only the final evaluation's samples", ORW_STAGE_FINETUNE},
    {"samples.cache", ORW_TEXT, "", "", 0, 0, NULL,
     "a folder that keeps the rounds drawn from the base model and their scores by built-in rewards, so that runs of "
     "one seed compute them once; a relative path begins in the experiment's results. It changes no result",
     ORW_INCIDENTAL},
    {"policies.every", ORW_INT, "rounds", "0", 0, 1e9, NULL,
     "interval for saving the policy in policies/; 0: save only the final one, as policy.h5", ORW_STAGE_FINETUNE},
    {.key = NULL}};
