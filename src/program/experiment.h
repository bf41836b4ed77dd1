/* experiment.h - an experiment that fine-tunes a flow of images: the frame that such drivers share, from the data to
 * the last run of the sweep. A driver fills in what is its own and calls orw_experiment_run. */
#ifndef ORW_PROGRAM_EXPERIMENT_H
#define ORW_PROGRAM_EXPERIMENT_H

#include "program.h"

typedef struct orw_experiment orw_experiment;
struct orw_experiment {
    orw_program *program;

    /* ---- What is the experiment's own, in the order in which it is asked for. Of functions NULL: nothing to do. */

    void *own; /* whatever they need; borrowed */
    /* `images`, and whether they will do; where there are none, the shape of a sample in `host`. Not collective. */
    orw_status (*load)(orw_experiment *self);
    /* What rewards are given beside the configuration, the images' shape and, of the one role in `models`, the model.
     * Its functions get the experiment as their context. */
    orw_reward_host host;
    /* The base model; NULL: flow matching on the images. Collective. */
    orw_status (*pretrain)(orw_experiment *self, const orw_place *place);
    /* The model that rewards ask for, trained only then: its section of the configuration, which also names its place,
     * and how; NULL: the classifier of the role's name. Collective. */
    const char *reward_section;
    orw_status (*train_reward_model)(orw_experiment *self, const orw_place *place);
    /* Section of the classifier that judges samples and is never a reward, and what the runs' identity calls it; NULL:
     * there is none. */
    const char *judge_section, *judge_role;
    /* `observer`: what is measured of samples beside their reward. The judge is there. Not collective. */
    orw_status (*observe)(orw_experiment *self);
    /* The base model's evaluation is known: base_row in `runs`. Not collective. */
    orw_status (*look_at_base)(orw_experiment *self);

    /* ---- What it is made of, as far as it has come. */

    orw_images images;
    orw_model base;                /* the pretrained flow: v_ref of everything that follows */
    orw_model reward_model, judge; /* what rewards ask for; what judges */
    orw_conditions conditions;     /* under which samples are drawn and scored; none unless a function sets them */
    orw_rewards rewards;
    orw_observer observer; /* in the end with the columns of evaluate.metrics */
    orw_metrics *metrics;
    orw_run_frame runs;
    float *base_samples; /* [base_count, H*W*C]: see orw_experiment_keep_base; NULL: not yet */
    int base_count;
};

/* Loads, checks the rewards, looks ahead; then the base model, the rewards, the judge, the base model's evaluation and
 * the runs, as far as --stage says. All that it has made is gone afterwards, whatever the status is. Collective. */
orw_status orw_experiment_run(orw_experiment *self);
/* For look_at_base: keeps the samples of the base model's evaluation, as they are stored, for later ones to be held
 * against. */
orw_status orw_experiment_keep_base(orw_experiment *self);
/* The main of target_image, compression, steering and finetune, whose experiments are configurations; any other name
 * has the keys of finetune. Returns the exit status. Collective. */
int orw_experiment_main(int argc, char **argv, const char *name);

#endif
