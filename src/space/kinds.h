/* kinds.h - the register of sample spaces, and what several of them share. Private to space. */
#ifndef ORW_SPACE_KINDS_H
#define ORW_SPACE_KINDS_H

#include "space.h"

/* An entry for each orw_space_NAME. The first that matches is taken; the last two cover all the rest. */
#define ORW_SPACES(SPACE)                                                                                              \
    SPACE(rows) SPACE(decoded_arrays) SPACE(large_latents) SPACE(latents) SPACE(arrays) SPACE(pixels)
#define ORW_SPACE_DECLARED(name) extern const orw_space_kind orw_space_##name;
ORW_SPACES(ORW_SPACE_DECLARED)

/* Of a decoded sample. An array is 1 x 1 x its number of values. */
orw_shape orw_pixels_shape(const orw_space *space);
orw_status orw_pixels_describe_flow(const orw_space *space, const orw_config *config, orw_dictionary *description);
void orw_pixels_quantise(const orw_space *space, const float *measured, size_t first, size_t width, float *out);
orw_status orw_pixels_write(const orw_space *space, const orw_comm *comm, const orw_plan *plan, const char *path,
                            const float *samples, const orw_samples_list *lists, const orw_dictionary *about);
orw_status orw_pixels_read(const orw_space *space, const char *path, float **measured, int *count);
orw_status orw_pixels_check_output(const orw_space *space, const orw_space_output *output, bool *shown);
orw_status orw_pixels_show(const orw_space *space, const orw_space_output *output);

#define ORW_STORED_AS_IMAGES                                                                                           \
    .noun = "image", .shape = orw_pixels_shape, .write = orw_pixels_write, .read = orw_pixels_read,                    \
    .check_output = orw_pixels_check_output, .show = orw_pixels_show

/* The shape is the flow's sample_shape, or else that of a vector. The caller destroys the columns. */
orw_status orw_arrays_columns(const orw_space *space, orw_columns **columns);
orw_status orw_arrays_check_config(const orw_config *config);
orw_status orw_arrays_add_provenance(const orw_space *space, orw_dictionary *about);
orw_status orw_arrays_write(const orw_space *space, const orw_comm *comm, const orw_plan *plan, const char *path,
                            const float *samples, const orw_samples_list *lists, const orw_dictionary *about);
orw_status orw_arrays_read(const orw_space *space, const char *path, float **measured, int *count);
orw_status orw_arrays_show(const orw_space *space, const orw_space_output *output);

/* Rows and arrays go out as sheets. */
orw_status orw_rows_check_output(const orw_space *space, const orw_space_output *output, bool *shown);
orw_status orw_rows_show(const orw_columns *columns, const orw_space_output *output);

#define ORW_STORED_AS_ARRAYS                                                                                           \
    .noun = "array", .arrays = true, .shape = orw_pixels_shape, .check_config = orw_arrays_check_config,               \
    .add_provenance = orw_arrays_add_provenance, .write = orw_arrays_write, .read = orw_arrays_read,                   \
    .check_output = orw_rows_check_output, .show = orw_arrays_show

#endif
