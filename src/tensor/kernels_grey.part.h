/* kernels_grey.part.h - the convolution of an image with one channel, which would be 16 times as large in blocks. The
 * nine weights of a vector of outputs stay in registers. Sums have the order of kernels_convolution.part.h. */

INLINE void grey_outputs(const struct orw_convolution *p, int n, int count) {
    const size_t below = p->input_row / (size_t)p->stride, pixel = p->output_pixel;
    const int stride = p->stride;
    const vector initial = p->initial ? load_first(p->initial + n, count) : (vector){0};
    vector w[ORW_TAPS];
    UNROLL(9) for (int tap = 0; tap < ORW_TAPS; tap++) w[tap] = load_first(p->weights + tap * p->outputs + n, count);
    for (int y = 0; y < p->rows; y++) {
        const float *input = p->input + (size_t)y * p->input_row;
        float *output = p->output + (size_t)y * p->output_row + n;
        for (int x = p->columns; x > 0; x--, input += stride, output += pixel) {
            vector sum = initial;
            UNROLL(9) for (int tap = 0; tap < ORW_TAPS; tap++) sum += w[tap] * input[tap / 3 * below + tap % 3];
            store_first(output, sum, count);
        }
    }
}

static void convolve_grey(const struct orw_convolution *p) {
    int n = 0;
    for (; n + WIDTH <= p->outputs; n += WIDTH) grey_outputs(p, n, WIDTH);
    if (n < p->outputs) grey_outputs(p, n, p->outputs - n);
}
