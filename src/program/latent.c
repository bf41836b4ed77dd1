/* latent.c - an experiment's base model: a flow in pixels, or in the latents of an autoencoder, which is a stage before
 * it. */
#include "frame.h"
#include "model/shared_weights.h"

orw_status orw_experiment_autoencoder(orw_experiment *self, orw_model *autoencoder) {
    ORW_LOCAL(orw_place_clear) orw_place place = {0};
    ORW_CALL(orw_program_place(self->program, "autoencoder", ORW_STAGE_AUTOENCODER, self->images.parents, &place));
    if (orw_has_autoencoder_stage(self->program->config))
        return orw_train_autoencoder(&place, self->images.train, self->images.test, autoencoder);
    return orw_error(ORW_ERR_INPUT,
                     "--stage: found autoencoder, but none is trained here; expected autoencoder.latent, "
                     "and no base.init");
}

static orw_status pretrain(orw_experiment *self, const orw_place *place) {
    ORW_LOCAL(orw_model_clear) orw_model autoencoder = {.network = NULL};
    if (!orw_has_autoencoder_stage(self->program->config)) return orw_pretrain(place, self->images.train, &self->base);
    ORW_CALL(orw_experiment_autoencoder(self, &autoencoder));
    return orw_pretrain_latent(place, self->images.train, &autoencoder, &self->base);
}

orw_status orw_experiment_pretrain(orw_experiment *self, const orw_place *place) {
    ORW_CALL(pretrain(self, place));
    return orw_network_share(place->comm, self->base.network, &self->base.values);
}
