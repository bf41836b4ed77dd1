/* judge.c - `orw judge`: the variety and the classes of images, by an encoder that the suite did not train. */
#include "metric/judge.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "judged.h"

static const char usage[] =
    "usage: orw judge IMAGES... [--class NAME] [--each] [--count N] [--size N] [--judge MODEL] [--probe PROBE]\n"
    "How varied images are and what they show. IMAGES: a samples file or a data set; a line for each:\n"
    "\n"
    "  variety        mean of 1 - cosine over all pairs of images\n"
    "  class_variety  the same among those of --class; without it, over all pairs of equal class\n"
    "  classes        exp(entropy) of the classes that the probe predicts: 1 to as many as it knows\n"
    "  sure           share classified with p >= 0.9\n"
    "  share          classified as --class\n"
    "  right          share classified as a data set's labels say\n"
    "\n"
    "What needs a probe, a class or labels, and has none, is nan. For digits, sprites and scenes see orw alike.\n"
    "\n"
    "  --class NAME   one of the probe's: dog\n"
    "  --each         a line per image instead, with its class and that one's probability\n"
    "  --count N      images at most, evenly spread (default: all)\n"
    "  --size N       side that a data set's images are brought to first, as by data.size\n"
    "  --judge MODEL  " ORW_JUDGE_MODEL " (default), or another name or folder of DINOv2, SigLIP or CLIP\n"
    "  --probe PROBE  cifar10, a file of orw probe, or none; default auto: cifar10, but none for another judge, for\n"
    "                 grey images and for a data set of other classes\n" ORW_CLI_JUDGE_USAGE;

typedef struct request {
    const char *judge, *probe, *wanted, *precision;
    bool each;
    int most, jobs;
    orw_dataset_options options;
} request;

/* One operand. */
typedef struct judged {
    const char *name;
    orw_dataset *images;
    orw_linear_probe probe;
    int wanted, count;
    float *vectors; /* [count, width] */
} judged;

static const char *class_of(const judged *j, int i, double *probability) {
    return j->probe.names[orw_probe_classify(&j->probe, j->vectors + (size_t)i * (size_t)j->probe.width, probability)];
}

static double share_right(const judged *j) {
    double right = 0, probability;
    char label[ORW_NOUN_BYTES];
    if (!j->probe.classes || !j->images->labels) return NAN;
    for (int i = 0; i < j->count; i++) {
        orw_probe_name_of(j->images, j->images->labels[orw_dataset_spread(j->images, i, j->count)], label);
        right += strcmp(label, class_of(j, i, &probability)) == 0;
    }
    return right / j->count;
}

static void print_each(const judged *j, bool first) {
    if (first) printf("# images\tindex\tclass\tprobability\n");
    for (int i = 0; i < j->count; i++) {
        double probability;
        const char *name = class_of(j, i, &probability);
        printf("%s\t%d\t%s\t%.6g\n", j->name, orw_dataset_spread(j->images, i, j->count), name, probability);
    }
}

static orw_status print_summary(const judged *j, int width, bool first) {
    orw_judgement found;
    ORW_CALL(orw_judge(&j->probe, j->wanted, j->count, width, j->vectors, &found));
    if (first) printf("# images\tcount\tvariety\tclass_variety\tclasses\tsure\tshare\tright\n");
    printf("%s\t%d\t%.9g\t%.9g\t%.9g\t%.9g\t%.9g\t%.9g\n", j->name, j->count, found.variety, found.class_variety,
           found.classes, found.sure, found.share, share_right(j));
    return ORW_OK;
}

static orw_status look(const request *asked, const orw_encoder *encoder, judged *j) {
    ORW_CALL(orw_cli_judged_read(j->name, &asked->options, &j->images));
    ORW_CALL(orw_probe_open(asked->probe, encoder, j->images, &j->probe));
    if (asked->wanted) ORW_CALL(orw_probe_class(&j->probe, "--class", asked->wanted, &j->wanted));
    if (asked->each && !j->probe.classes)
        return orw_error(ORW_ERR_INPUT, "--each: found no probe for this judge and %s; `orw probe` makes one", j->name);
    j->count = orw_cli_judged_count(j->images, asked->most);
    return orw_judge_vectors_alone(asked->jobs, encoder, j->images, j->count, &j->vectors);
}

static orw_status judge(void *context, const orw_cli_operands *operands) {
    const request *asked = context;
    orw_encoder *encoder;
    orw_status status = orw_cli_judge_open(asked->judge, asked->precision, &encoder);
    for (int i = 0; i < operands->count && status == ORW_OK; i++) {
        judged j = {.name = operands->words[i], .wanted = -1};
        status = look(asked, encoder, &j);
        if (status == ORW_OK && asked->each) print_each(&j, i == 0);
        if (status == ORW_OK && !asked->each) status = print_summary(&j, orw_encoder_width(encoder), i == 0);
        fflush(stdout);
        free(j.vectors);
        orw_probe_clear(&j.probe);
        orw_dataset_destroy(&j.images);
    }
    orw_encoder_destroy(&encoder);
    return status;
}

int orw_cli_judge(int argc, char **argv) {
    request asked = {.judge = ORW_JUDGE_MODEL, .probe = "auto", .precision = "auto"};
    const orw_cli_option options[] = {{"--class", ORW_CLI_TEXT, &asked.wanted, 0, 0},
                                      {"--each", ORW_CLI_SWITCH, &asked.each, 0, 0},
                                      {"--count", ORW_CLI_INT, &asked.most, 1, 1 << 30},
                                      {"--size", ORW_CLI_INT, &asked.options.size, 1, 1024},
                                      {"--judge", ORW_CLI_TEXT, &asked.judge, 0, 0},
                                      {"--probe", ORW_CLI_TEXT, &asked.probe, 0, 0},
                                      {"--precision", ORW_CLI_TEXT, &asked.precision, 0, 0},
                                      {"--jobs", ORW_CLI_INT, &asked.jobs, 1, 1 << 16},
                                      {NULL, ORW_CLI_SWITCH, NULL, 0, 0}};
    return orw_cli_run(argc, argv, usage, options, 1, 1 << 20, judge, &asked);
}
