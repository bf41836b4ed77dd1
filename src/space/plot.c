/* plot.c - pictures of arrays: points as a scatter plot, sequences as curves, sets of points as dots, and fields as
 * images. */
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/local.h"
#include "canvas.h"
#include "space.h"
#include "table/tabular.h"

enum { MOST_COORDINATES = 3, MOST_CURVES = 6, USUAL_COUNT = 25, LONGEST_SIDE = 1 << 16, LABEL = 32 };
/* Lengths, which are multiplied by the scale. */
enum { SCATTER_SIDE = 150, CURVE_WIDTH = 40, CURVE_HEIGHT = 28, FIELD_SIDE = 32, LARGEST_FIELD = 64, GAP = 2 };

static const uint32_t ink = 0x333333, paper = 0xf0f0f0;
static const uint32_t colours[MOST_CURVES] = {0x0072b2, 0xd55e00, 0x009e73, 0xcc79a7, 0x8c6d00, 0x000000};

/* An axis of the arrays: element i lies i * stride values from the first. */
typedef struct axis {
    int size;
    size_t stride;
} axis;

typedef struct range {
    double least, most;
    char label[2][LABEL];
} range;

typedef struct plot {
    enum { SCATTER, CURVES, CLOUD, FIELD } kind;
    size_t values;      /* of an array */
    axis along, across; /* the longest axis, and the next; of a field its rows and columns */
    int others;         /* the number of coordinates, of curves or of slices */
    int ranges;         /* one for each coordinate or curve, since units may differ; a field has one in all */
    range range[MOST_CURVES];
    orw_plot_layout layout;
    int width, height; /* of a tile, which has one array or one pair of coordinates */
    int margin;        /* for the labels at the left of a scatter plot */
} plot;

/* ---------------------------------------------------------------- what is drawn --------------------------------- */

/* Of equally long axes the later one counts as longer, as images are [C, H, W]. */
static void choose_kind(const orw_columns *columns, plot *p) {
    const orw_array_shape *shape = orw_columns_shape(columns);
    size_t stride = p->values = orw_columns_width(columns);
    p->along = p->across = (axis){1, stride};
    for (int d = 0; d < shape->rank; d++) {
        const axis next = {shape->size[d], stride /= (size_t)shape->size[d]};
        if (next.size >= p->across.size) p->across = next.size >= p->along.size ? p->along : next;
        if (next.size >= p->along.size) p->along = next;
    }
    const int curves = (int)(p->values / (size_t)p->along.size);
    p->kind = p->values <= MOST_COORDINATES                     ? SCATTER
              : curves <= MOST_CURVES && curves < p->along.size ? CURVES
                                                                : FIELD;
    p->others = p->kind == SCATTER ? (int)p->values : p->kind == CURVES ? curves : curves / p->across.size;
    p->ranges = p->kind == FIELD ? 1 : p->others;
    if (p->kind == CURVES && (curves == 2 || curves == 3) && p->along.stride == (size_t)curves) p->kind = CLOUD;
    if (p->kind != FIELD || p->along.stride > p->across.stride) return;
    const axis rows = p->across;
    p->across = p->along;
    p->along = rows;
}

/* From an index among the elements that are first along an axis, to that among all. */
static size_t spread(size_t index, axis over) {
    return index / over.stride * over.stride * (size_t)over.size + index % over.stride;
}

/* Where a coordinate, a curve or a slice begins. */
static size_t start_of(const plot *p, int other) {
    if (p->kind == SCATTER) return (size_t)other;
    return spread(p->kind == FIELD ? spread((size_t)other, p->across) : (size_t)other, p->along);
}

/* NULL for a sample without a score, which a file has as zeros. */
static const float *array_at(const plot *p, const orw_sheet *sheet, int i) {
    const double *reward = orw_sheet_extra(sheet, "reward");
    return reward && !isfinite(reward[i]) ? NULL : sheet->rows + (size_t)i * p->values;
}

/* Three slices of a field are red, green and blue. Of any other number the middle one is shown. */
static size_t slice_of(const plot *p, int channel) {
    return start_of(p, p->others == 3 ? channel : (p->others - 1) / 2);
}

/* Of the values that are drawn. */
static void widen(range *r, const plot *p, const float *x, int which) {
    const bool field = p->kind == FIELD;
    for (int c = 0; c < (field && p->others == 3 ? 3 : 1); c++) {
        const float *start = x + (field ? slice_of(p, c) : start_of(p, which));
        for (size_t i = 0; i < (size_t)(p->kind == SCATTER ? 1 : p->along.size); i++)
            for (size_t k = 0; k < (size_t)(field ? p->across.size : 1); k++) {
                const double value = start[i * p->along.stride + k * p->across.stride];
                if (isfinite(value) && value < r->least) r->least = value;
                if (isfinite(value) && value > r->most) r->most = value;
            }
    }
}

static range find_range(const plot *p, const orw_sheet *const *sheets, int count, int which) {
    range r = {.least = INFINITY, .most = -INFINITY};
    for (int s = 0; s < count; s++)
        for (int i = 0; i < sheets[s]->count; i++) {
            const float *x = array_at(p, sheets[s], i);
            if (x) widen(&r, p, x, which);
        }
    if (r.least > r.most) r.least = r.most = 0;
    const int digits = MIN(orw_digits_to_show(fmax(fabs(r.least), fabs(r.most)), r.most - r.least, 3), 9);
    snprintf(r.label[0], LABEL, "%.*g", digits, r.least);
    snprintf(r.label[1], LABEL, "%.*g", digits, r.most);
    return r;
}

/* From 0 to `steps`, for a finite value. */
static int position(const range *r, double value, int steps) {
    return (int)lround(steps * (r->most > r->least ? (value - r->least) / (r->most - r->least) : 0.5));
}

/* ---------------------------------------------------------------- tiles ----------------------------------------- */

static int text_width(const plot *p, const char *text) {
    return (int)strlen(text) * ORW_GLYPH_WIDTH * p->layout.scale;
}

/* Three coordinates give three tiles, one for each pair. A single one is plotted against the sample's number. */
static void draw_scatter(const orw_canvas *on, const plot *p, const orw_sheet *sheet, int pair, orw_box box) {
    const int dot = p->layout.scale, a = pair / 2, b = MIN((pair + 3) / 2, p->others - 1);
    const int bottom = box.top + box.height, count = p->layout.count, span = box.width - 3 * dot;
    const range *across = &p->range[a], numbers = {.most = count - 1}, *up = a == b ? &numbers : &p->range[b];
    orw_canvas_fill(on, box, paper);
    for (int i = 0; i < count; i++) {
        const float *x = array_at(p, sheet, p->layout.first + i);
        if (!x || !isfinite(x[a]) || !isfinite(x[b])) continue;
        const float label = sheet->classes ? sheet->classes[p->layout.first + i] : 0;
        const orw_box point = {box.left + dot + position(across, x[a], span),
                               bottom - 2 * dot - position(up, a == b ? i : (double)x[b], span), dot + 1, dot + 1};
        orw_canvas_fill(on, point, colours[isfinite(label) && label > 0 ? (int)fmodf(label, MOST_CURVES) : 0]);
    }
    orw_canvas_text(on, box.left, bottom + GAP * dot, dot, across->label[0], ink);
    orw_canvas_text(on, box.left + box.width + dot - text_width(p, across->label[1]), bottom + GAP * dot, dot,
                    across->label[1], ink);
    orw_canvas_text(on, box.left - dot - text_width(p, up->label[0]), bottom - (ORW_GLYPH_HEIGHT - 1) * dot, dot,
                    up->label[0], ink);
    orw_canvas_text(on, box.left - dot - text_width(p, up->label[1]), box.top, dot, up->label[1], ink);
}

static void draw_curves(const orw_canvas *on, const plot *p, const float *x, orw_box box) {
    const range steps = {.most = p->along.size - 1};
    for (int c = 0; c < p->others; c++) {
        const float *curve = x + start_of(p, c);
        for (int k = 0, last_x = -1, last_y = 0; k < p->along.size; k++) {
            const double value = curve[(size_t)k * p->along.stride];
            const int to_x = isfinite(value) ? box.left + position(&steps, k, box.width - 1) : -1;
            const int to_y = to_x < 0 ? 0 : box.top + box.height - 1 - position(&p->range[c], value, box.height - 1);
            if (to_x >= 0 && last_x >= 0) orw_canvas_line(on, last_x, last_y, to_x, to_y, colours[c]);
            last_x = to_x;
            last_y = to_y;
        }
    }
}

/* Seen along the third coordinate, whose higher values are darker. */
static void draw_cloud(const orw_canvas *on, const plot *p, const float *x, orw_box box) {
    const int dot = p->layout.scale + 1;
    for (const float *point = x; point < x + p->values; point += p->others) {
        if (!isfinite(point[0]) || !isfinite(point[1]) || !isfinite(point[p->others - 1])) continue;
        const uint32_t grey = p->others == 3 ? 0xb0 - (uint32_t)position(&p->range[2], point[2], 0xb0) : 0;
        const int left = box.left + position(&p->range[0], point[0], box.width - dot);
        const int top = box.top + box.height - dot - position(&p->range[1], point[1], box.height - dot);
        orw_canvas_fill(on, (orw_box){left, top, dot, dot}, grey * 0x010101);
    }
}

static void draw_field(const orw_canvas *on, const plot *p, const float *x, orw_box box) {
    const size_t slice[3] = {slice_of(p, 0), slice_of(p, 1), slice_of(p, 2)};
    for (int row = 0; row < box.height; row++)
        for (int column = 0; column < box.width; column++) {
            const float *at = x + (size_t)row * (size_t)p->along.size / (size_t)box.height * p->along.stride +
                              (size_t)column * (size_t)p->across.size / (size_t)box.width * p->across.stride;
            uint32_t colour = 0;
            for (int c = 0; c < 3; c++)
                colour = colour << 8 | (isfinite(at[slice[c]]) ? (uint32_t)position(p->range, at[slice[c]], 255) : 0);
            orw_canvas_fill(on, (orw_box){box.left + column, box.top + row, 1, 1}, colour);
        }
}

/* ---------------------------------------------------------------- the picture ----------------------------------- */

static int tile_count(const plot *p) {
    return p->kind != SCATTER ? p->layout.count : p->others == 3 ? 3 : 1;
}

static void lay_out(plot *p, int available) {
    orw_plot_layout *layout = &p->layout;
    const int scale = layout->scale, zoom = MAX(1, FIELD_SIDE * scale / MAX(p->along.size, p->across.size));
    const int usual = layout->rows && layout->columns ? layout->rows * layout->columns : USUAL_COUNT;
    if (!layout->count) layout->count = p->kind == SCATTER ? available : MIN(available, usual);
    if (!layout->columns) layout->columns = (int)ceil(sqrt(layout->count));
    layout->columns = p->kind == SCATTER ? tile_count(p) : MIN(layout->columns, layout->count);
    p->width = (p->kind == SCATTER ? SCATTER_SIDE : CURVE_WIDTH) * scale;
    p->height = (p->kind == SCATTER ? SCATTER_SIDE : p->kind == CLOUD ? CURVE_WIDTH : CURVE_HEIGHT) * scale;
    if (p->kind == FIELD) {
        p->width = MIN(p->across.size * zoom, LARGEST_FIELD * scale);
        p->height = MIN(p->along.size * zoom, LARGEST_FIELD * scale);
    }
    for (int r = 1; r < p->ranges && p->kind == SCATTER; r++)
        for (int end = 0; end < 2; end++)
            p->margin = MAX(p->margin, text_width(p, p->range[r].label[end]) + GAP * scale);
}

/* Below the tiles: the range of each curve in its colour, or that of the fields. Returns the box that they take. */
static orw_box draw_ranges(const orw_canvas *on, const plot *p, int top, int width) {
    const int dot = p->layout.scale, line = (ORW_GLYPH_HEIGHT + GAP) * dot;
    orw_box used = {0, top, 0, line};
    for (int r = 0, left = 0; r < p->ranges && p->kind != SCATTER; r++) {
        const char *text = ORW_FORMAT("%s .. %s", p->range[r].label[0], p->range[r].label[1]);
        if (left && left + text_width(p, text) > width) left = 0, used.height += line;
        orw_canvas_text(on, left, top + used.height - line, dot, text, p->kind == CURVES ? colours[r] : ink);
        used.width = MAX(used.width, left + text_width(p, text));
        left += text_width(p, text) + text_width(p, "   ");
    }
    return used;
}

static orw_box tile_at(const plot *p, int i) {
    const int gap = GAP * p->layout.scale, columns = p->layout.columns;
    return (orw_box){p->margin + i % columns * (p->margin + p->width + gap), i / columns * (p->height + gap), p->width,
                     p->height};
}

static void draw_tiles(const orw_canvas *on, const plot *p, const orw_sheet *sheet) {
    for (int i = 0; i < tile_count(p); i++) {
        const float *x = p->kind == SCATTER ? NULL : array_at(p, sheet, p->layout.first + i);
        orw_canvas_fill(on, tile_at(p, i), paper);
        if (p->kind == SCATTER) draw_scatter(on, p, sheet, i, tile_at(p, i));
        if (x) (p->kind == CURVES ? draw_curves : p->kind == CLOUD ? draw_cloud : draw_field)(on, p, x, tile_at(p, i));
    }
}

orw_status orw_plot_arrays(const orw_sheet *const *sheets, int count, int drawn, orw_plot_layout layout,
                           orw_samples *pictures) {
    plot p = {.layout = layout};
    int available = sheets[0]->count - layout.first;
    for (int s = 1; s < drawn; s++) available = MIN(available, sheets[s]->count - layout.first);
    choose_kind(sheets[0]->columns, &p);
    for (int r = 0; r < p.ranges; r++) p.range[r] = find_range(&p, sheets, count, r);
    lay_out(&p, available);
    const int64_t gap = GAP * layout.scale, columns = p.layout.columns, rows = (tile_count(&p) + columns - 1) / columns;
    const int64_t width = columns * (p.margin + p.width + gap) - gap, top = rows * (p.height + gap);
    if (width > LONGEST_SIDE || drawn * top > LONGEST_SIDE)
        return orw_error(ORW_ERR_INPUT, "a plot of %lld x %lld pixels: expected at most %d on a side",
                         (long long)(drawn * top), (long long)width, LONGEST_SIDE);
    const orw_box ranges = draw_ranges(&(orw_canvas){0}, &p, (int)top, (int)width);
    *pictures = (orw_samples){drawn, (int)top + ranges.height, MAX((int)width, ranges.width), .channels = 3};
    const size_t bytes = 3 * (size_t)pictures->height * (size_t)pictures->width;
    if (!(pictures->pixels = malloc((size_t)drawn * bytes))) return orw_error(ORW_ERR_SYSTEM, "no memory for a plot");
    memset(pictures->pixels, 255, (size_t)drawn * bytes);
    for (int s = 0; s < drawn; s++) {
        const orw_canvas on = {pictures->height, pictures->width, pictures->pixels + (size_t)s * bytes};
        draw_tiles(&on, &p, sheets[s]);
        draw_ranges(&on, &p, (int)top, (int)width);
    }
    return ORW_OK;
}
