/* prompted.h - an input for texts, and a class for each prompt, given to a U-Net without classes (model/labels.h). Not
 * collective. */
#ifndef ORW_FIT_PROMPTED_H
#define ORW_FIT_PROMPTED_H

#include "encoder/prompts.h"
#include "fit.h"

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

/* base.prompts and base.pace, by which a configuration asks for the same. */
extern const orw_option orw_prompted_options[];
bool orw_prompted_is_asked(const orw_config *config);    /* not of a model that reads prompts itself */
const char *orw_prompted_text(const orw_config *config); /* base.prompts; "" where the program has no such key */
orw_status orw_prompted_tell_torch(const char *all);     /* orw_torch_use_prompts, of that key's value */
/* Clear the list whatever the status. */
orw_status orw_prompted_split(const char *all, orw_prompt_list *list);
/* orw_prompted_tell and orw_prompted_make by these keys, for the model of base.init. It changes in place; its digest
 * becomes one of what it is made from, so it is the same on every CPU. */
orw_status orw_prompted_tell_base(const orw_config *config, orw_dictionary *about);
orw_status orw_prompted_make_base(const orw_config *config, orw_model *model);

#endif
