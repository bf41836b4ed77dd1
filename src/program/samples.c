/* samples.c - the sample space of an experiment. */
#include "samples.h"

#include "fit/initial_model.h"
#include "frame.h"

orw_space orw_experiment_space(const orw_experiment *self) {
    return orw_space_resolve((orw_space){.data = self->images.train, .flow = self->base.network});
}

static orw_status observe(orw_experiment *self) {
    const orw_space space = orw_experiment_space(self);
    const orw_dataset *test = orw_is_dry_run(self->program->mode) ? NULL : self->images.test;
    return space.kind->metrics ? space.kind->metrics(&space, test, self->program->about, &self->observer) : ORW_OK;
}

orw_status orw_experiment_open_space(orw_experiment *self) {
    const orw_config *config = self->program->config;
    const char *set = orw_config_text(config, "data.set");
    const char *key = orw_model_is_given(config, "base.init") ? "base.init" : "pretrain.start";
    const orw_space_kind *source = orw_space_kind_of_source(set);
    ORW_LOCAL(orw_model_clear) orw_model given = {.network = NULL};
    char path[ORW_PATH] = "";
    ORW_CALL(orw_space_check_source(config, set));
    if ((source->load || strcmp(set, "none") == 0) && orw_model_is_given(config, key))
        ORW_CALL(orw_given_outline(config, key, path, &given));
    orw_space space =
        given.network ? orw_space_resolve((orw_space){.flow = given.network}) : (orw_space){.kind = source};
    if (source->load && space.kind != source)
        return orw_error(ORW_ERR_INPUT, "%s: %s holds a %s of %s, expected a flow of %s", key, path,
                         orw_network_kind(given.network), space.kind->name, source->name);
    if (space.kind->check_config) ORW_CALL(space.kind->check_config(config));
    const char *base = ORW_FORMAT("%s/%s/model.h5", self->program->output,
                                  BASIS_NAME(self->program->common, config, "base", ORW_STAGE_BASE));
    if (source->load) ORW_CALL(source->load(&space, config, key, base, self->program->about, &self->images));
    space.data = self->images.train;
    if (space.kind->metrics) self->observe = observe;
    if (space.kind->add_provenance) ORW_CALL(space.kind->add_provenance(&space, self->program->about));
    return orw_space_describe_samples(&space, &self->host);
}
