/* labels.h - a U-Net (unet, unet2d) whose class labels stand for texts. A label's row is then a learnt linear map of
 * its text's vector, so what is learnt of some texts carries over to others. Not collective. */
#ifndef ORW_MODEL_LABELS_H
#define ORW_MODEL_LABELS_H

#include "model.h"

typedef struct orw_text_vectors {
    int count, width;
    const float *unit;   /* [count, width], each of length 1 */
    const char *encoder; /* a word that tells the encoder that made them from any other */
    int length;          /* that a new map is given them at, 1 to 1000: the longer, the faster it learns */
} orw_text_vectors;

bool orw_network_has_texts(const orw_network *network);
/* ORW_ERR_INPUT unless it is a U-Net without labels, or with texts. */
orw_status orw_network_takes_texts(const orw_network *network);
/* The network with a label for each text; the caller frees both results. One without labels gets a map of zeros, and
 * computes what it did. One with texts keeps its map and forgets its texts. ORW_ERR_INPUT: as above; another encoder
 * than the map's; for a new map, fewer than two different vectors. */
orw_status orw_network_give_texts(const orw_network *network, const float *values, const orw_text_vectors *texts,
                                  orw_network **given, float **given_values);
/* Of a network with texts, the one with plain labels that computes the same; the caller frees both. */
orw_status orw_network_fold_texts(const orw_network *network, const float *values, orw_network **plain,
                                  float **plain_values);

#endif
