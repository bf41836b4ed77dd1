/* external.h - an operator on the tape whose arithmetic, forward and backward, is done elsewhere. */
#ifndef ORW_TENSOR_EXTERNAL_H
#define ORW_TENSOR_EXTERNAL_H

#include "tensor.h"

/* Gets the gradient of the output, and adds that of the operator's own parameters to wherever they have theirs. */
typedef orw_status (*orw_external_backward)(void *context, const float *gradient);
/* Whether an operator with trained parameters is remembered now. */
bool orw_external_is_recorded(const orw_tape *tape);
/* `output`, which the caller has filled, as the result of such an operator. No gradient flows to its inputs. */
orw_tensor *orw_external(orw_tape *tape, orw_tensor *output, orw_external_backward backward, void *context);

#endif
