/* torch.h - flows whose network runs in PyTorch (docs/pytorch.md).
 *
 * A source is a Python file that returns an orw.Flow, FILE.py or FILE.py:FUNCTION, or the folder of a pipeline with a
 * text encoder. Such a network's flat vector has the trained parameters alone, and its model file names no code. So
 * its passes go to the source that this process has opened last, which must have the same frozen parameters. Nothing
 * here is collective. */
#ifndef ORW_MODEL_TORCH_H
#define ORW_MODEL_TORCH_H

#include "model.h"

bool orw_is_torch_source(const char *text);
/* Starts Python for it, unless it is open already. */
orw_status orw_torch_open(const char *source);
void orw_torch_close(void);
/* The value of python.interpreter, where it is set, takes the place of the variable ORW_PYTHON. Accepts NULL. */
void orw_torch_use_interpreter(const char *python);
/* Sources that are opened from now on get these conditions; a count of 0 leaves them their own. */
orw_status orw_torch_use_prompts(int count, const char *const *prompts);
/* A file for load_lora_weights, of a policy of the source. Only for one whose provenance has torch.lora. */
orw_status orw_torch_save_lora(const char *source, const char *policy, const char *file);
/* Its network, and the values that the source gives it. The caller frees them, also after a failure. */
orw_status orw_torch_create(const char *source, orw_network **network, float **values);
/* What it says of itself for a provenance: the names of its conditions, its device. */
orw_status orw_torch_provenance(const char *source, orw_dictionary *into);
/* The open source's trained parameters, which its network has as one vector. A shape has only the first two sides. */
const orw_parameter *orw_torch_tensors(int *count);
/* The CPU time and the peak resident memory of the open source's process; zeros where none is open. */
typedef struct orw_usage {
    double seconds, bytes;
} orw_usage;
orw_usage orw_torch_usage(void);
bool orw_network_is_torch(const orw_network *network);
bool orw_torch_has_decoder(const orw_network *network); /* accepts any network, and NULL */

#endif
