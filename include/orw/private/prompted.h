/* prompted.h - an input for texts, and a class for each prompt, given to a U-Net without classes (orw/labels.h). Not
 * collective. */
#ifndef ORW_PRIVATE_PROMPTED_H
#define ORW_PRIVATE_PROMPTED_H

#include "orw/fit.h"
#include "orw/prompts.h"

enum { ORW_PROMPTED_PACE = 4 };

/* Borrowed. */
typedef struct orw_prompting {
    const orw_prompt_list *list;
    const char *encoder;            /* as orw_encoder_open takes it */
    int pace;                       /* the length of a prompt's vector; a model that has the input keeps its own */
    const char *of_list, *of_model; /* what errors call them */
} orw_prompting;

/* The prompts become the names of classes in the provenance `about`. ORW_ERR_INPUT: one is there twice or has a "|". */
orw_status orw_prompted_tell(const orw_prompting *how, orw_dictionary *about);
/* `made` is the caller's, after a failure too. */
orw_status orw_prompted_make(const orw_prompting *how, const orw_model *model, orw_model *made);

#endif
