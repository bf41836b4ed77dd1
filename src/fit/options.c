/* options.c - the configuration keys of the training room. */
#include "sections.h"

#include "fit.h"

const orw_option orw_train_options[] = {
    {"parallel.shards", ORW_INT, "shards", "8", 1, 65536, NULL,
     "equal parts of each batch, whatever the number of ranks; ranks beyond them draw and score pieces "
     "(parallel.piece), but compute no gradients. Optimal coupling and the dual encoder's negatives stay within a "
     "shard",
     NULL},
    {"checkpoint.updates", ORW_INT, "updates", "500", 1, 1e9, NULL,
     "checkpoint interval of pre-training and of classifiers", ORW_INCIDENTAL},
    {"checkpoint.rounds", ORW_INT, "rounds", "10", 1, 1e9, NULL, "checkpoint interval of fine-tuning", ORW_INCIDENTAL},
    {"checkpoint.keep", ORW_BOOL, "", "false", 0, 0, NULL,
     "keep a finished run's last checkpoint as state.h5, so that --extend can add rounds", ORW_INCIDENTAL},
    {"model.precision", ORW_CHOICE, "", "f32", 0, 0, "f32|bf16",
     "bf16: operands of the flow network's products are rounded to bfloat16, in training and in sampling; weights and "
     "sums stay float32",
     ORW_STAGE_BASE "|" ORW_STAGE_EVALUATE},
    {.key = NULL}};

const orw_option orw_pretrain_options[] = {
    {"pretrain.updates", ORW_INT, "updates", "2000", 1, 1e9, NULL, "length of pre-training", ORW_STAGE_BASE},
    {"pretrain.batch", ORW_INT, "images", "64", 1, 1e6, NULL, "global batch", ORW_STAGE_BASE},
    {"pretrain.seed", ORW_INT, "", "1", 0, 2147483647, NULL, "seed of the initial weights, the data order, t and x0",
     ORW_STAGE_BASE},
    {"pretrain.ema", ORW_REAL, "", "0.999", 0, 0.99999999, NULL,
     "decay of the weights' moving average (EMA), which is kept; after n updates (1 + n) / (10 + n) at most",
     ORW_STAGE_BASE},
    {"pretrain.flip", ORW_BOOL, "", "false", 0, 0, NULL, "mirror half of the images", ORW_STAGE_BASE},
    {"pretrain.coupling", ORW_CHOICE, "", "independent", 0, 0, "independent|optimal",
     "how noise and images are paired; optimal: exact minibatch optimal transport within each shard and condition, for "
     "straighter paths",
     ORW_STAGE_BASE},
    TIME_OPTIONS("pretrain", ORW_STAGE_BASE, "distribution of t"),
    {"pretrain.condition_dropout", ORW_REAL, "", "0", 0, 1, NULL,
     "share of samples trained without their condition, as classifier-free guidance needs", ORW_STAGE_BASE},
    {"pretrain.start", ORW_TEXT, "", "", 0, 0, NULL,
     "a model to continue pre-training from, named as for base.init; its architecture replaces model.*. Empty or none: "
     "start from random weights",
     ORW_INCIDENTAL},
    {"pretrain.teacher", ORW_TEXT, "", "", 0, 0, NULL,
     "a model to distil, named as for base.init: its velocity is the target, and the data only say where it is asked. "
     "Empty or none: the target is x1 - x0",
     ORW_INCIDENTAL},
    {"pretrain.guide", ORW_TEXT, "", "", 0, 0, NULL,
     "with a teacher that takes no classes: a model that does, trained with pretrain.condition_dropout. What a class "
     "changes in its velocity is added to the teacher's. Empty or none: no guide",
     ORW_INCIDENTAL},
    {"pretrain.guidance", ORW_REAL, "", "1", 0, 100, NULL,
     "with a guide: that change counts so many times, as by solver.guidance, but at no cost when samples are drawn",
     ORW_STAGE_BASE},
    {"pretrain.guidance_ramp", ORW_REAL, "", "0", 0, 1, NULL,
     "with a guide: guidance rises evenly from 1 at t = 0 to its value at this t, which keeps samples more varied",
     ORW_STAGE_BASE},
    {"pretrain.passes", ORW_INT, "", "1", 1, 1000, NULL,
     "with a teacher: each block of batches is learnt so often, and the teacher is asked once for it", ORW_STAGE_BASE},
    {"pretrain.block", ORW_INT, "batches", "32", 1, 1e6, NULL,
     "with passes: the length of a block, whose answers stay in memory. A student memorises a short one",
     ORW_STAGE_BASE},
    {"pretrain.mirror", ORW_BOOL, "", "false", 0, 0, NULL,
     "with passes: every second pass has the points and the teacher's answers mirrored, left and right",
     ORW_STAGE_BASE},
    {"pretrain.optimiser", ORW_CHOICE, "", "adamw", 0, 0, "adamw|muon",
     "muon: weight matrices move along their orthogonalised momentum, all else by AdamW, at one learning rate "
     "(docs/models.md)",
     ORW_STAGE_BASE},
    {"pretrain.log", ORW_INT, "updates", "50", 1, 1e9, NULL, "between rows of the metrics", ORW_STAGE_BASE},
    OPTIMISER_OPTIONS("pretrain", ORW_STAGE_BASE, "1e-3", "100", "1", "0", "0.999", "0.05"),
    INIT_OPTION("base.init", "pre-training (orw import makes one of a PyTorch checkpoint)"),
    {.key = NULL}};

#define CLASSIFIER_OPTIONS(section, seed, channels, depth, pool)                                                       \
    STAGES_OPTIONS(section, "1000", seed, "order", channels, "", depth, pool),                                         \
        OPTIMISER_OPTIONS(section, section, "3e-3", "50", "1", "1e-4", "0.999", "0.05")

/* Two that differ in architecture, seed and order of the data: A gives the reward, B judges. */
const orw_option orw_classifier_a_options[] = {
    CLASSIFIER_OPTIONS("classifier_a", "11", "8,16,32", "2", "average"),
    {"classifier_a.parity", ORW_BOOL, "", "false", 0, 0, NULL,
     "learn only whether a label is even or odd, as the paper's classifier does", "classifier_a"},
    {.key = NULL}};
const orw_option orw_classifier_b_options[] = {CLASSIFIER_OPTIONS("classifier_b", "12", "16,32,48", "2", "stride"),
                                               {.key = NULL}};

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
     "under weight.best_of: end a run that has reached its target when its win rate over this many rounds is hardly "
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
     "come to rest where one sample is as good as the best of this many of the base model: the weights are F(r)^tau, "
     "with F the distribution function of the base model's rewards for the prompt, and each round chooses tau. "
     "weight.target_ess, or else 0.5, is then the least effective sample size (docs/methods.md). 0: off",
     ORW_STAGE_FINETUNE},
    {"weight.base_samples", ORW_INT, "samples", "1024", 0, 1e6, NULL,
     "under weight.best_of: the first rounds draw from the base model until F has this many samples, and at least "
     "weight.best_of for each prompt. They are learnt from like any others",
     ORW_STAGE_FINETUNE},
    {"weight.base_ess", ORW_REAL, "", "0", 0, 0.99, NULL,
     "under weight.best_of: the least effective sample size, as a share of the batch, in rounds that draw from the "
     "base "
     "model; they then use neither alpha nor the control variate, and go on for as long as most of them can be "
     "weighted to the target. That keeps more diversity, and takes more calls; try 0.05. 0: off",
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
     "so more rounds do not change the earlier ones. From then on weight.control_variate is at most 1 + alpha, or 1 "
     "for raw weights, unless its limit is local. 0: the decay ends with the run",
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
