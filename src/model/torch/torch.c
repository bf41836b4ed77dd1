/* torch.c - the architecture whose passes PyTorch answers. */
#include "model/torch.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>

#include "../schedule.h"
#include "base/local.h"
#include "model/diffusion.h"
#include "server.h"
#include "tensor/external.h"

/* `frozen` is a digest of what stays in PyTorch and of the flat vector's layout, and `code` one of the flow's code and
 * options. */
static const char *const keys[] = {"height",
                                   "width",
                                   "in_channels",
                                   "parameters",
                                   "tensors",
                                   "num_classes",
                                   "frozen",
                                   "code",
                                   "sample_shape",
                                   "decoded_height",
                                   "decoded_width",
                                   "decoded_channels",
                                   "straight_prediction",
                                   ORW_SCHEDULE_KEYS,
                                   NULL};

static orw_status describe_shape(orw_network *network, const orw_dictionary *given, const char *const names[3],
                                 int shape[3]) {
    double size = 1;
    for (int i = 0; i < 3; i++) {
        ORW_CALL(orw_describe_int(network, given, names[i], 0, 1, INT_MAX, &shape[i]));
        size *= shape[i];
    }
    return size <= 1 << 26 ? ORW_OK
                           : orw_error(ORW_ERR_INPUT, "shape: found %.0f numbers, expected at most %d", size, 1 << 26);
}

static orw_status build(orw_network *network, const orw_dictionary *given) {
    int shape[3], parameters;
    ORW_CALL(describe_shape(network, given, (const char *const[]){"height", "width", "in_channels"}, shape));
    network->height = shape[0], network->width = shape[1], network->outputs = network->channels = shape[2];
    if (orw_dictionary_get(given, "decoded_height"))
        ORW_CALL(describe_shape(network, given,
                                (const char *const[]){"decoded_height", "decoded_width", "decoded_channels"},
                                network->decoded));
    ORW_CALL(orw_describe_int(network, given, "parameters", 0, 1, INT_MAX, &parameters));
    ORW_CALL(orw_describe_int(network, given, "num_classes", 0, 0, 1 << 20, &network->condition_values));
    network->condition_width = network->condition_values > 0;
    for (const char *const *key = (const char *const[]){"frozen", "code", "sample_shape", ORW_NOTE_SCHEDULER, NULL};
         *key; key++)
        if (orw_dictionary_get(given, *key))
            ORW_CALL(orw_dictionary_set(network->description, *key, "%s", orw_dictionary_get(given, *key)));
    orw_network_add_table(network, "weights", 1, &parameters);
    const bool diffuses = orw_dictionary_get(given, "beta_schedule");
    if (!diffuses) ORW_CALL(orw_describe_real(network, given, "shift", 1, 1e-3, 1e3, &network->shift));
    if (!diffuses && !orw_dictionary_get(given, "straight_prediction")) return ORW_OK;
    orw_schedule *schedule = network->plan = calloc(1, sizeof *schedule);
    if (!schedule) return orw_error(ORW_ERR_SYSTEM, "no memory for a schedule");
    network->schedule = schedule;
    return (diffuses ? orw_schedule_describe : orw_schedule_describe_straight)(network, given, schedule);
}

static void destroy(void *plan) {
    free(((orw_schedule *)plan)->log_ratio);
    free(plan);
}

/* ---------------------------------------------------------------- passes ---------------------------------------- */

static orw_status check_source(const orw_network *network) {
    const orw_dictionary *source = orw_server_description();
    if (!source)
        return orw_error(ORW_ERR_INPUT,
                         "found the tuned weights of a PyTorch model alone; expected `orw sample` with --flow FILE.py");
    for (const char *const *key = (const char *const[]){"frozen", "parameters", "height", "width", "in_channels", NULL};
         *key; key++)
        if (strcmp(orw_dictionary_get(source, *key), orw_dictionary_get(network->description, *key) ?: "") != 0)
            return orw_error(
                ORW_ERR_INPUT,
                "the flow has other frozen weights or shapes than the one that was tuned; expected that one");
    return ORW_OK;
}

static size_t size_of_x(const orw_network *network) {
    return (size_t)network->height * (size_t)network->width * (size_t)network->channels;
}

typedef struct recorded {
    orw_pass pass;
    int count;
    const float *out;
} recorded;

static orw_status backward(void *context, const float *gradient) {
    const recorded *self = context;
    return orw_server_backward(self->count, size_of_x(self->pass.network), self->pass.values, self->out, gradient,
                               self->pass.grads);
}

static orw_tensor *predict(const orw_pass *pass, const orw_input *in) {
    orw_tape *tape = pass->tape;
    orw_tensor *out = in->x && in->t ? orw_tape_tensor(tape, in->x->rank, in->x->shape) : NULL;
    recorded *context = orw_tape_scratch(tape, sizeof *context);
    if (!out || !context) return NULL;
    const orw_server_batch batch = {in->x->shape[0], size_of_x(pass->network), in->x->data, in->t->data,
                                    pass->network->condition_width ? in->conditions : NULL};
    const bool record = pass->grads && orw_external_is_recorded(tape);
    orw_status status = check_source(pass->network);
    if (status == ORW_OK) status = orw_server_forward(&batch, pass->values, record, out->data);
    if (status != ORW_OK) return orw_tape_fail(tape, status, "%s", ORW_FORMAT("%s", orw_error_text()));
    *context = (recorded){*pass, batch.count, out->data};
    return record ? orw_external(tape, out, backward, context) : out;
}

static orw_tensor *forward(const orw_pass *pass, const orw_input *in) {
    return pass->network->schedule ? orw_schedule_velocity(pass, in, predict) : predict(pass, in);
}

orw_status orw_torch_decode(const orw_network *network, int count, const float *x, float *samples) {
    const size_t size = (size_t)network->decoded[0] * (size_t)network->decoded[1] * (size_t)network->decoded[2];
    ORW_CALL(check_source(network));
    return orw_server_decode(&(orw_server_batch){.count = count, .D = size_of_x(network), .x = x}, size, samples);
}

const orw_architecture orw_torch = {"torch", keys, build, forward, destroy, true, true};

bool orw_torch_has_decoder(const orw_network *network) {
    return network && network->decoded[0];
}

bool orw_network_is_torch(const orw_network *network) {
    return network->architecture == &orw_torch;
}
