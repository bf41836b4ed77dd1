/* context.c - the context of a configuration. */
#include "context.h"

#include "config.h"

void orw_config_attach(orw_config *config, orw_context *context) {
    config->context = context;
}

orw_context *orw_context_of(const orw_config *config) {
    return config ? config->context : NULL;
}

orw_mode orw_mode_of(const orw_config *config) {
    const orw_context *context = orw_context_of(config);
    return context ? context->mode : ORW_MODE_RUN;
}
