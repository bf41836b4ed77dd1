/* pretrained.h - the weights in a folder that transformers has written, a tensor at a time. Not collective. */
#ifndef ORW_STORE_PRETRAINED_H
#define ORW_STORE_PRETRAINED_H

#include "store.h"

/* FOLDER/STEM.safetensors or its index, else those of the variant fp16, bf16 or fp32, else of the only other one; ""
 * where there is none. ORW_ERR_INPUT: several others. */
orw_status orw_weights_find(const char *folder, const char *stem, char path[ORW_OUTPUT]);
/* Those of the stem "model". ORW_ERR_INPUT: there are none; where PyTorch's pickles lie in their place the message says
 * how to convert them. */
orw_status orw_pretrained_open(const char *folder, orw_safetensors **file);
/* A tensor as float32, of which the file keeps no copy; with `numbers` NULL it is only looked for. ORW_ERR_INPUT: it is
 * missing, of another shape, or not finite. */
orw_status orw_pretrained_read(const orw_safetensors *file, const char *name, int rank, const int *shape,
                               float *numbers);

#endif
