/* array.c - a table in an array [N, D] of NumPy or HDF5. Its columns are called x0, x1, .. */
#include <math.h>
#include <stdlib.h>

#include "base/local.h"
#include "typed.h"

static void clear(orw_matrix *m) {
    free(m->data);
}

static double element(const orw_matrix *m, size_t row, size_t column) {
    const size_t at = m->by_column ? column * m->rows + row : row * m->columns + column;
    switch (m->type) {
    case ORW_FLOAT32:
        return (double)((const float *)m->data)[at];
    case ORW_INT32:
        return ((const int32_t *)m->data)[at];
    case ORW_INT64:
        return (double)((const int64_t *)m->data)[at];
    default:
        return ((const double *)m->data)[at];
    }
}

static orw_status refuse(const orw_table_draft *draft, int row, int column, double value, const char *expected) {
    return orw_error(ORW_ERR_INPUT, "%s: row %d (from 0), column '%s': found %g, expected %s", draft->path, row,
                     draft->names[column], isnan(value) ? (double)NAN : value, expected);
}

static orw_status take_classes(orw_table_draft *draft, const orw_matrix *m) {
    ORW_LOCAL(orw_free) int64_t *labels = malloc(m->rows * sizeof *labels);
    if (!labels) return orw_error(ORW_ERR_SYSTEM, "%s: no memory for its classes", draft->path);
    for (size_t i = 0; i < m->rows; i++) {
        const double value = element(m, i, (size_t)draft->class_at);
        if (!(value >= 0 && value < ORW_MOST_CLASSES && value == floor(value)))
            return refuse(draft, (int)i, draft->class_at, value, "a class, a whole number from 0 to 255");
        labels[i] = (int64_t)value;
    }
    return orw_dataset_label(&draft->table->set, draft->path, labels);
}

orw_status orw_draft_read_array(orw_table_draft *draft, bool hdf5, const char *inside) {
    ORW_LOCAL(clear) orw_matrix m = {.data = NULL};
    if (hdf5 && !inside)
        return orw_error(ORW_ERR_INPUT,
                         "%s: an HDF5 file, expected table:FILE:/SET (orw export --rows makes a table of samples)",
                         draft->path);
    ORW_CALL(hdf5 ? orw_hdf5_matrix(draft->path, inside, &m) : orw_npy_matrix(draft->path, inside, &m));
    ORW_CALL(orw_draft_name(draft, (int)m.columns, NULL, NULL));
    ORW_CALL(orw_draft_declare_types(draft));
    for (int i = 0; (size_t)i < m.rows; i++) {
        ORW_CALL(orw_draft_add_row(draft));
        for (int c = 0; c < draft->width; c++) {
            const double value = element(&m, (size_t)i, (size_t)c);
            const bool taken = draft->place[c] >= 0 || (draft->place[c] == ORW_SCORE && !isnan(value));
            if (taken && !orw_draft_put(draft, i, draft->place[c], value))
                return refuse(draft, i, c, value, "a finite number of float32");
        }
    }
    return draft->class_at >= 0 ? take_classes(draft, &m) : ORW_OK;
}
