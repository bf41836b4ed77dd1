/* space.h - sample spaces: what a flow's vectors stand for. A flow draws x[D]. Decoding gives a sample, such as an
 * image, a row of a table or an array, which rewards score and files store. Only `write` is collective. */
#ifndef ORW_SPACE_SPACE_H
#define ORW_SPACE_SPACE_H

#include "metric/metrics.h"
#include "model/latent.h"
#include "reward/reward.h"
#include "store/store.h"

typedef struct orw_space_kind orw_space_kind;

/* A small value that borrows its members. Those that are not known yet are NULL. */
typedef struct orw_space {
    const orw_space_kind *kind;
    const orw_dataset *data;
    const orw_network *flow;
    orw_decoder decoder;
} orw_space;

typedef struct orw_shape {
    int height, width, channels;
} orw_shape;

static inline size_t orw_shape_size(orw_shape shape) {
    return (size_t)shape.height * (size_t)shape.width * (size_t)shape.channels;
}

/* Samples for a file that people open. */
typedef struct orw_space_output {
    const char *path;
    int count;
    const float *samples;
    const float *classes;        /* [count]; NULL: none */
    const orw_dictionary *about; /* has the names of the classes */
    bool decimal_comma;
} orw_space_output;

/* Functions that are marked optional may be NULL. */
struct orw_space_kind {
    const char *name;       /* for messages: "the samples are NAME" */
    const char *noun;       /* of one sample; its plural ends in s */
    const char *source;     /* data.set = SOURCE:.. selects this kind; NULL: it learns from the image formats */
    bool bounded;           /* x lies in [-1, 1] */
    bool arrays;            /* samples are floats of any shape and range */
    bool measures_decoded;  /* metrics see decoded samples, not x */
    bool decodes_locally;   /* a decoded batch may not fit into one node, so each rank keeps only its share */
    bool learns_all_labels; /* the data's labels condition the flow even without model.classes */
    bool (*matches)(const orw_space *space);

    /* Shape, encoding and decoding. */
    orw_shape (*shape)(const orw_space *space); /* of a sample */
    orw_status (*describe_flow)(const orw_space *space, const orw_config *config, orw_dictionary *description);
    /* Optional where x is the sample itself. The two arrays do not overlap. The tape is used without recording;
     * `encode` gets one only if the space has a decoder. */
    orw_status (*encode)(const orw_space *space, orw_tape *tape, int count, const float *samples, float *x);
    orw_status (*decode)(const orw_space *space, orw_tape *tape, int count, const float *x, float *samples);

    /* Data, for a kind that has a `source`. */
    orw_status (*check_source)(const orw_config *config, const char *name); /* refuses its keys beside other data */
    orw_status (*open)(const char *name, const orw_config *config, orw_dataset **data);
    /* Both parts of data.set. If the space has a flow, which `flow_key` names, they are encoded as for that.
     * `base_model` is the file in which the results have or will have theirs. */
    orw_status (*load)(const orw_space *space, const orw_config *config, const char *flow_key, const char *base_model,
                       orw_dictionary *about, orw_images *parts);

    /* Settings and rewards; all optional. */
    orw_status (*check_config)(const orw_config *config);
    orw_status (*check_rewards)(const char *key, const char *expression, bool list);
    orw_status (*add_provenance)(const orw_space *space, orw_dictionary *about);
    const orw_columns *(*columns)(const orw_space *space); /* what rewards may call the numbers of a sample */
    orw_trial (*trial)(const orw_space *space);            /* where zeros are no valid sample */

    /* Metrics; both optional. */
    /* Numbers [first, first + width) of what metrics see of one sample, rounded as a stored sample is. */
    void (*quantise)(const orw_space *space, const float *measured, size_t first, size_t width, float *out);
    /* The kind's own metrics. Their reference values on `test` (may be NULL) go into `about`. */
    orw_status (*metrics)(const orw_space *space, const orw_dataset *test, orw_dictionary *about,
                          orw_observer *observer);

    /* Files. */
    orw_status (*write)(const orw_space *space, const orw_comm *comm, const orw_plan *plan, const char *path,
                        const float *samples, const orw_samples_list *lists, const orw_dictionary *about);
    /* The scored samples of such a file, as metrics see them. The caller frees. */
    orw_status (*read)(const orw_space *space, const char *path, float **measured, int *count);
    /* Can `show` write this output? *shown is false for a name that is left to `write`. */
    orw_status (*check_output)(const orw_space *space, const orw_space_output *output, bool *shown);
    orw_status (*show)(const orw_space *space, const orw_space_output *output);
};

/* Sets the kind by the other members. Without a decoder, the space takes the one that its flow carries. */
orw_space orw_space_resolve(orw_space space);
const orw_space_kind *orw_space_kind_of_source(const char *name); /* of a value of data.set */
/* ORW_ERR_INPUT where a key is set that belongs to another source than `name`. */
orw_status orw_space_check_source(const orw_config *config, const char *name);
/* Sets the host's `columns`, which the caller destroys, and its `trial`, which borrows the space's data. */
orw_status orw_space_describe_samples(const orw_space *space, orw_reward_host *host);

/* Which arrays of a sheet are plotted, and how. A `count` of 0 means all points, or `rows` of curves or
 * fields. The plot chooses `rows` and `columns` that are 0. */
typedef struct orw_plot_layout {
    int first, count, rows, columns;
    int scale; /* sizes are multiples of it; 2 suits a screen */
} orw_plot_layout;
/* One RGB picture for each of the first `drawn` of sheets[count], on axes that span all of them: a scatter plot of
 * points, or a grid of curves or of fields. The sheets have one shape, and those that are drawn have the samples of the
 * layout. Free the pictures with orw_samples_free. */
orw_status orw_plot_arrays(const orw_sheet *const *sheets, int count, int drawn, orw_plot_layout layout,
                           orw_samples *pictures);

#endif
