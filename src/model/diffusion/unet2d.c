/* unet2d.c - the forward pass of diffusers' UNet2DModel, as a velocity field. A layer leaves its input alive; `predict`
 * releases it. */
#include "unet2d.h"

#include "model/diffusion.h"
#include "tensor/recompute.h"

#include <math.h>

/* `result`, after x has been forgotten. */
static orw_tensor *forget(const orw_pass *pass, orw_tensor *result, orw_tensor *x) {
    orw_tape_forget(pass->tape, x);
    return result;
}

static orw_tensor *convolution(const orw_pass *pass, const unet2d *u, const layer *l, orw_tensor *x) {
    orw_tensor *w = orw_pass_parameter(pass, l->conv), *b = orw_pass_parameter(pass, l->conv + 1);
    if (l->change == DOUBLE) return orw_upsample2_conv3x3(pass->tape, x, w, b);
    if (l->change == HALVE && u->padding == 0) return orw_conv3x3_halve(pass->tape, x, w, b);
    return orw_conv3x3(pass->tape, x, w, b, l->change == HALVE ? 2 : 1);
}

static orw_tensor *residual(const orw_pass *pass, const unet2d *u, const layer *l, orw_tensor *x,
                            orw_tensor *embedding) {
    orw_tape *tape = pass->tape;
    orw_tensor *skip = l->shortcut == ABSENT ? x : orw_pass_linear(pass, x, l->shortcut);
    orw_tensor *h = orw_pass_norm(pass, x, l->norm, l->groups, u->eps, NULL, true);
    if (l->change != KEEP_SIZE) { /* such a layer keeps the channels: it has no shortcut */
        orw_tensor *(*resample)(orw_tape *, orw_tensor *) = l->change == HALVE ? orw_average_pool2 : orw_upsample2;
        h = orw_pass_discard(pass, resample(tape, h), h);
        skip = resample(tape, x);
    }
    h = forget(pass, orw_pass_conv3x3(pass, h, l->conv, 1), h);
    orw_tensor *time = orw_pass_linear(pass, embedding, l->time);
    if (!u->scale_shift) h = orw_pass_discard(pass, orw_add_channels(tape, h, time), h);
    h = orw_pass_consume(pass, orw_pass_norm(pass, h, l->norm2, l->groups, u->eps, u->scale_shift ? time : NULL, true),
                         h);
    orw_tape_release(tape, time);
    h = forget(pass, orw_pass_conv3x3(pass, h, l->conv2, 1), h);
    h = orw_pass_discard(pass, orw_add(tape, skip, h), h);
    return skip == x ? h : orw_pass_discard(pass, h, skip);
}

static orw_tensor *attention(const orw_pass *pass, const unet2d *u, const layer *l, orw_tensor *x) {
    orw_tape *tape = pass->tape;
    if (!x) return NULL;
    orw_tensor *h = orw_reshape(tape, x, 3, (int[]){x->shape[0], x->shape[1] * x->shape[2], x->shape[3]}), *parts[3];
    if (l->norm != ABSENT)
        h = orw_pass_consume(pass, orw_pass_norm(pass, h, l->norm, l->groups, u->eps, NULL, false), h);
    for (int i = 0; i < 3; i++) parts[i] = orw_pass_linear(pass, h, l->qkv[i]);
    h = orw_pass_consume(pass, orw_joint_qkv(tape, 1, parts), h);
    for (int i = 0; i < 3; i++) orw_tape_discard(tape, parts[i]);
    h = orw_pass_consume(pass, orw_attention(tape, h, l->heads, true), h);
    h = orw_pass_consume(pass, orw_pass_linear(pass, h, l->out), h);
    h = orw_pass_consume(pass, orw_reshape(tape, h, 4, x->shape), h);
    return orw_pass_discard(pass, orw_add(tape, x, h), h);
}

static orw_tensor *run_layer(const orw_pass *pass, const unet2d *u, const layer *l, orw_tensor *x,
                             orw_tensor *embedding) {
    orw_tensor *y = l->kind == RESIDUAL    ? residual(pass, u, l, x, embedding)
                    : l->kind == ATTENTION ? attention(pass, u, l, x)
                                           : convolution(pass, u, l, x);
    return l->scale == 1 ? y : orw_pass_consume(pass, orw_scale(pass->tape, y, l->scale), y);
}

/* Angles reach 1,000, so they are rounded to float32 where diffusers rounds them. */
static orw_tensor *step_features(orw_tape *tape, const unet2d *u, int batch, const float *step) {
    const int half = u->features / 2;
    orw_tensor *features = orw_tape_tensor(tape, 2, (int[]){batch, u->features});
    for (int i = 0; features && i < batch; i++) {
        float *row = features->data + (size_t)i * (size_t)u->features;
        row[u->features - 1] = 0; /* stays where their number is odd */
        for (int j = 0; j < half; j++) {
            const float angle = step[i] * expf(-logf(10000) * (float)j / (float)(half - u->frequency_shift));
            row[u->cosines_first ? half + j : j] = sinf(angle);
            row[u->cosines_first ? j : half + j] = cosf(angle);
        }
    }
    return features;
}

/* SiLU of (the MLP of the step's features, plus the label's row). */
static orw_tensor *embed(const orw_pass *pass, const unet2d *u, const orw_input *in) {
    orw_tape *tape = pass->tape;
    const int batch = in->x->shape[0];
    orw_tensor *e = orw_pass_linear(pass, step_features(tape, u, batch, in->t->data), u->time_in);
    e = orw_pass_linear(pass, orw_silu(tape, e), u->time_out);
    return orw_silu(tape, orw_pass_labels(pass, &u->labels, in, e));
}

/* What diffusers' network gives for h, which is released. A skip connection is a second name of a layer's output. */
static orw_tensor *predict(const orw_pass *pass, const unet2d *u, orw_tensor *h, orw_tensor *embedding) {
    orw_tape *tape = pass->tape;
    orw_tensor *skip[MOST_LAYERS] = {NULL};
    int skips = 0;
    for (const layer *l = u->layer; h && l < u->layer + u->layers; l++) {
        if (l->joins) {
            h = orw_pass_consume(pass, orw_concat(tape, h, skip[--skips]), h);
            orw_tape_release(tape, skip[skips]);
        }
        h = (l->joins ? forget : orw_pass_consume)(pass, run_layer(pass, u, l, h, embedding), h);
        if (h && l->skips) skip[skips++] = orw_reshape(tape, h, 4, h->shape);
    }
    h = orw_pass_consume(pass, orw_pass_norm(pass, h, u->norm_out, u->groups, u->eps, NULL, true), h);
    orw_pass_show(pass, UNET2D_FEATURES, h);
    h = forget(pass, orw_pass_conv3x3(pass, h, u->conv_out, 1), h);
    return u->schedule.learns_variance ? orw_slice_channels(tape, h, 0, pass->network->channels) : h;
}

static orw_tensor *predict_at_step(const orw_pass *pass, const orw_input *in) {
    const unet2d *u = pass->network->plan;
    orw_tape *tape = pass->tape;
    orw_tensor *x = in->x;
    float *shift = x ? orw_tape_scratch(tape, (size_t)x->shape[0] * sizeof *shift) : NULL;
    if (!shift) return NULL;
    for (int i = 0; i < x->shape[0]; i++) shift[i] = -1;
    if (u->centres) x = orw_add(tape, orw_scale(tape, x, 2), orw_broadcast_samples(tape, x, shift));
    return predict(pass, u, x, embed(pass, u, in));
}

static orw_tensor *velocity(const orw_pass *pass, const orw_input *in) {
    orw_tensor *v = orw_schedule_velocity(pass, in, predict_at_step);
    orw_pass_show(pass, UNET2D_VELOCITY, v);
    return v;
}

static orw_tensor *forward(const orw_pass *pass, const orw_input *in) {
    return orw_blend_velocity(pass, in, velocity);
}

const orw_architecture orw_unet2d = {"unet2d", orw_unet2d_keys, orw_unet2d_build, forward, orw_unet2d_destroy, false,
                                     true};

bool orw_network_is_diffusion(const orw_network *network) {
    return network->architecture == &orw_unet2d;
}
