/* prompts.c - a list of prompts: made, read from a file, described in provenance. */
#include <stdlib.h>
#include <string.h>

#include "text_image.h"

orw_status prompts_open(const experiment *self, int capacity, prompts *made) {
    const size_t room = (size_t)capacity + 1;
    *made = (prompts){.self = self,
                      .caption = calloc(room, sizeof *made->caption),
                      .tokens = calloc(room, ORW_CAPTION_TOKENS * sizeof *made->tokens),
                      .columns = calloc(FIRST_PROMPT + room, sizeof *made->columns),
                      .names = calloc(room, sizeof *made->names)};
    if (!made->caption || !made->tokens || !made->columns || !made->names)
        return orw_error(ORW_ERR_SYSTEM, "no memory for %d prompts", capacity);
    memcpy(made->columns, scene_columns, sizeof scene_columns);
    made->observer = (orw_observer){made->columns, FIRST_PROMPT, observe_scenes, made};
    return ORW_OK;
}

void prompts_clear(prompts *of) {
    free(of->caption);
    free(of->tokens);
    free(of->columns);
    free(of->names);
    *of = (prompts){0};
}

void prompts_add(prompts *to, const orw_caption *caption, bool seen) {
    const int p = to->count++;
    to->seen += seen;
    to->caption[p] = *caption;
    orw_caption_tokens(caption, to->tokens + (size_t)p * ORW_CAPTION_TOKENS);
    snprintf(to->names[p], sizeof *to->names, "right_%d", p);
    to->columns[FIRST_PROMPT + p] =
        (orw_column){to->names[p], "", "judge_right of one prompt, prompt.N of the provenance"};
    to->observer.count = FIRST_PROMPT + to->count;
    if (measures_embeddings(to->self)) to->columns[to->observer.count++] = embedding_column;
}

orw_status describe_prompts(const prompts *of) {
    orw_dictionary *about = of->self->program->about;
    int p = 0;
    for (char text[160]; p < of->count; p++) {
        orw_caption_text(of->self->sprites, &of->caption[p], text, sizeof text);
        ORW_CALL(
            orw_dictionary_set(about, ORW_FORMAT("prompt.%d", p), "%s%s", text, p < of->seen ? "" : " (held out)"));
    }
    while (orw_dictionary_remove(about, ORW_FORMAT("prompt.%d", p))) p++; /* what was described before */
    ORW_CALL(orw_dictionary_set(about, "prompts.count", "%d", of->count));
    return orw_dictionary_set(about, "prompts.seen", "%d", of->seen);
}

orw_status read_prompts(experiment *self, const char *path) {
    int count = 0;
    ORW_LOCAL(orw_free) orw_caption *captions = NULL;
    const bool cubes = orw_scene_of_cubes(&self->scenes);
    ORW_CALL(orw_prompts_read(self->sprites, self->scenes.nouns, path, &count, &captions));
    ORW_CALL(prompts_open(self, count, &self->chosen));
    for (int turn = 0; turn < 2; turn++) /* seen ones first */
        for (int p = 0; p < count; p++) {
            if (captions[p].count != 2 || captions[p].relation[0] == ORW_AND ||
                (captions[p].object[0].noun == ORW_CUBE) != cubes || (captions[p].object[1].noun == ORW_CUBE) != cubes)
                return orw_error(ORW_ERR_INPUT, "%s: prompt %d: expected two %s in a relation", path, p + 1,
                                 cubes ? "coloured cubes" : "nouns");
            if (orw_is_held_out(&self->scenes, &captions[p]) == (turn == 1))
                prompts_add(&self->chosen, &captions[p], turn == 0);
        }
    return ORW_OK;
}
