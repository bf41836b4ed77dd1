/* encoder.h - images and texts as vectors, by encoders that others have trained: SigLIP, CLIP and DINOv2, read from
 * folders as transformers writes them (config.json, model.safetensors, preprocessor_config.json). Forward only.
 * Also CLIPTextModelWithProjection, and any image tower that is saved alone or inside a classifier.
 *
 * Vectors are what transformers' get_image_features and get_text_features give, of DINOv2 and of a tower without its
 * projection pooler_output; they are no unit vectors. A vector's bits do not depend on what is encoded beside it. */
#ifndef ORW_ENCODER_ENCODER_H
#define ORW_ENCODER_ENCODER_H

#include "parallel/parallel.h"
#include "tensor/tensor.h"

typedef struct orw_encoder orw_encoder;

typedef enum orw_encoder_kind { ORW_ENCODER_SIGLIP, ORW_ENCODER_CLIP, ORW_ENCODER_DINOV2 } orw_encoder_kind;
/* Towers: only those that are asked for are read. */
enum { ORW_ENCODER_IMAGES = 1, ORW_ENCODER_TEXTS = 2, ORW_ENCODER_INT16 = 4 };
/* Those towers, with the images' products in integers if that is the precision. Texts are few, and stay exact. */
static inline unsigned orw_towers_in(unsigned towers, orw_type precision) {
    return towers | (precision == ORW_INT16 ? ORW_ENCODER_INT16 : 0);
}

/* `folder`: a path, or a name for orw_model_folder: "siglip-base". ORW_ERR_INPUT: unknown kinds and options, numbers
 * that are missing or of another shape, a tower that the model has not. ORW_ERR_SYSTEM: too little memory, told before
 * any is taken.
 *
 * With a communicator the numbers are in memory once per node, until orw_comm_end; collective. With NULL: not
 * collective; the towers are those that this process has open already, wherever they were opened, or memory of its own.
 */
orw_status orw_encoder_open(orw_comm *comm, const char *folder, unsigned towers, orw_encoder **encoder);
void orw_encoder_destroy(orw_encoder **encoder);

orw_encoder_kind orw_encoder_kind_of(const orw_encoder *encoder);
const char *orw_encoder_folder(const orw_encoder *encoder); /* where it was found: tokenizers' files lie there, too */
const char *orw_encoder_digest(const orw_encoder *encoder); /* of the towers that are open: 16 characters */
int orw_encoder_width(const orw_encoder *encoder);          /* D, of a vector */
int orw_encoder_text_tokens(const orw_encoder *encoder);    /* T, of a text; 0: it reads no texts */
int orw_encoder_text_width(const orw_encoder *encoder);     /* of a token inside the tower; likewise */
int orw_encoder_vocabulary(const orw_encoder *encoder);     /* tokens are below it; 0: it reads no texts */
/* The similarity of two vectors is e^scale cosine + bias: natural logarithm; CLIP's bias is 0. */
void orw_encoder_similarity(const orw_encoder *encoder, float *scale, float *bias);

/* vectors[count, D] of images x[count, H, W, C] in [-1, 1], of any size, with 1 or 3 channels: they become bytes, and
 * are resized, cut and normalised as the model's image processor does. The tape is used without recording. Not
 * collective. */
orw_status orw_encoder_images(const orw_encoder *encoder, orw_tape *tape, int count, int height, int width,
                              int channels, const float *x, float *vectors);
/* vectors[count, D] of texts tokens[count, T], padded as the model's tokenizer does (SigLIP: with its end; CLIP: what
 * stands behind a text's end makes no difference). Not collective. */
orw_status orw_encoder_texts(const orw_encoder *encoder, orw_tape *tape, int count, const int32_t *tokens,
                             float *vectors);
/* The same, and hidden[count, T, orw_encoder_text_width]: all tokens as they enter the last layer, transformers'
 * hidden_states[-2], on which Stable Diffusion 3 is conditioned. */
orw_status orw_encoder_text_states(const orw_encoder *encoder, orw_tape *tape, int count, const int32_t *tokens,
                                   float *vectors, float *hidden);
/* Makes unit vectors of them, whose scalar products are cosines. */
void orw_encoder_unit(int count, int width, float *vectors);

#endif
