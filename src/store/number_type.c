/* number_type.c - the types of tensors in safetensors files. */
#include <string.h>

#include "stored.h"

static float from_bits(uint32_t bits) {
    float number;
    memcpy(&number, &bits, sizeof number);
    return number;
}

/* IEEE binary16: sign, 5 bits of exponent, 10 of mantissa. Shifted to float32's places the number is 2^-112 of itself,
 * subnormal ones included. */
static void widen_f16(const void *stored, float *values, size_t count) {
    const unsigned char *bytes = stored;
    for (size_t i = 0; i < count; i++) {
        uint16_t half;
        memcpy(&half, bytes + i * sizeof half, sizeof half);
        const uint32_t sign = (uint32_t)(half & 0x8000u) << 16, rest = (uint32_t)(half & 0x7fffu) << 13;
        const bool special = (half & 0x7c00u) == 0x7c00u; /* infinite or no number */
        const float magnitude = special ? from_bits(rest | 0x7f800000u) : from_bits(rest) * 0x1p112f;
        uint32_t bits;
        memcpy(&bits, &magnitude, sizeof bits);
        values[i] = from_bits(bits | sign);
    }
}

/* To the nearest, ties to even. */
static void narrow_f16(const float *values, void *stored, size_t count) {
    uint16_t *half = stored;
    for (size_t i = 0; i < count; i++) {
        uint32_t bits, rest;
        memcpy(&bits, &values[i], sizeof bits);
        const uint32_t sign = bits >> 16 & 0x8000u, magnitude = bits & 0x7fffffffu;
        const float scaled = from_bits(magnitude) * 0x1p-112f;
        memcpy(&rest, &scaled, sizeof rest);
        rest = (rest + 0xfffu + (rest >> 13 & 1u)) >> 13;
        if (rest > 0x7c00u) rest = 0x7c00u;
        if (magnitude >= 0x7f800000u) rest = magnitude > 0x7f800000u ? 0x7e00u : 0x7c00u;
        half[i] = (uint16_t)(sign | rest);
    }
}

#define WIDEN(name, type)                                                                                              \
    static void name(const void *stored, float *values, size_t count) {                                                \
        for (size_t i = 0; i < count; i++) {                                                                           \
            type number;                                                                                               \
            memcpy(&number, (const char *)stored + i * sizeof number, sizeof number);                                  \
            values[i] = (float)number;                                                                                 \
        }                                                                                                              \
    }
WIDEN(widen_f64, double)
WIDEN(widen_i64, int64_t)
WIDEN(widen_i32, int32_t)

static const orw_type_traits reals[] = {{"f16", 2, widen_f16, narrow_f16}, {"f64", 8, widen_f64, NULL}};
static const orw_type_traits integers[] = {{"i64", 8, widen_i64, NULL}, {"i32", 4, widen_i32, NULL}};

const orw_type_traits *orw_number_type(const char *name) {
    if (strcmp(name, "F32") == 0) return orw_type_of(ORW_F32);
    if (strcmp(name, "BF16") == 0) return orw_type_of(ORW_BF16);
    return strcmp(name, "F16") == 0 ? &reals[0] : strcmp(name, "F64") == 0 ? &reals[1] : NULL;
}

const orw_type_traits *orw_integer_type(const char *name) {
    return strcmp(name, "I64") == 0 ? &integers[0] : strcmp(name, "I32") == 0 ? &integers[1] : NULL;
}
