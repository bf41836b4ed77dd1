/* resize.h - an image of another size, with the bytes that Pillow's Image.resize gives. Rows are resized first. Pillow
 * 13 begins with the columns where the height shrinks by more than twice as many pixels as the width, and then rounds
 * differently. Not collective. */
#ifndef ORW_DATA_RESIZE_H
#define ORW_DATA_RESIZE_H

#include "base/base.h"

typedef enum orw_filter { ORW_FILTER_BILINEAR, ORW_FILTER_BICUBIC } orw_filter;
/* `from` pixels become `to`, of which `count` from `first` on are wanted. */
typedef struct orw_resize_axis {
    int from, to, first, count;
} orw_resize_axis;

/* resized[down.count, across.count, channels] of an image whose rows are `stride` bytes apart. */
orw_status orw_resize(orw_filter filter, orw_resize_axis down, orw_resize_axis across, int channels,
                      const uint8_t *image, size_t stride, uint8_t *resized);

#endif
