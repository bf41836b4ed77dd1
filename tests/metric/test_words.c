/* test_words.c - words of a prompt, and colours of pictures whose middle and surround are known. */
#include "../tap.h"
#include "metric/words.h"

enum { SIDE = 8, RED = 0xd02020, CRIMSON = 0xc01030, BLUE = 0x2030c0, BROWN = 0x804010, WHITE = 0xf0f0f0 };
enum { BLACK = 0x101010, GREY = 0x808080, GREEN = 0x40a030 };

/* `filled` of the middle's 16 pixels are `middle`, all others `surround`. */
static bool shows(const char *prompt, int middle, int filled, int surround) {
    uint8_t rgb[SIDE * SIDE * 3];
    for (int i = 0; i < SIDE * SIDE; i++) {
        const int y = i / SIDE, x = i % SIDE;
        const int colour = y > 1 && y < 6 && x > 1 && x < 6 && filled-- > 0 ? middle : surround;
        for (int c = 0; c < 3; c++) rgb[3 * i + c] = (uint8_t)(colour >> (16 - 8 * c));
    }
    return orw_shows_colours(prompt, rgb, SIDE, SIDE);
}

int main(void) {
    static const char *const words[] = {"red", "blue", "brown", "white", "black"};
    static const int colours[] = {RED, BLUE, BROWN, WHITE, BLACK};
    ok(orw_has_word("a Cat.", "cat") && orw_has_word("cats and a cat", "cat"),
       "a word, in capitals or after a longer one");
    ok(!orw_has_word("a bobcat catches", "cat") && !orw_has_word("a cat", ""), "but no part of a word");
    for (int w = 0; w < 5; w++)
        for (int c = 0; c < 5; c++) {
            const bool expected = w == c || (colours[w] == BROWN && colours[c] == RED); /* the bounds overlap */
            ok(shows(words[w], colours[c], 16, GREY) == expected, "%s is %s%s", words[c], expected ? "" : "not ",
               words[w]);
        }
    ok(shows("red", CRIMSON, 16, GREY), "red lies on both sides of hue 0");
    ok(!shows("a red car", BLUE, 16, RED), "the surround does not count");
    ok(shows("red", RED, 4, GREY) && !shows("red", RED, 3, GREY), "a fifth of the middle is enough");
    ok(shows("a white horse on grass", WHITE, 16, GREEN), "colour and ground");
    ok(!shows("a white horse on grass", WHITE, 16, GREY) && !shows("a white horse on grass", BROWN, 16, GREEN),
       "need both");
    ok(!shows("on grass", GREEN, 16, GREY), "grass is at the bottom");
    ok(shows("a ship", GREY, 16, GREY), "other words ask for nothing");
    return done_testing();
}
