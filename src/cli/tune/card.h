/* card.h - the model card of a tuned diffusion model, README.md in its folder for diffusers. */
#ifndef ORW_CLI_TUNE_CARD_H
#define ORW_CLI_TUNE_CARD_H

#include "model/model.h"
#include "tune.h"

/* What the card describes. All is borrowed. */
typedef struct tune_card {
    const tune_settings *settings;
    const orw_network *network;
    const orw_dictionary *about; /* the policy's provenance */
    const char *summary;
} tune_card;

/* Keeps what the user has added to the metadata, and below the card's last line. `digest` is the policy's. */
orw_status orw_tune_write_card(const char *folder, const tune_card *card, const char *digest);
/* Has the folder a card of orw tune, with this text in it? "" asks for any. */
bool orw_tune_card_says(const char *folder, const char *text);

#endif
