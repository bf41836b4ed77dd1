/* test_texts.c - labels and captions as spreadsheets, Macs, other programs and hands save them. */
#include "../scratch.h"
#include "../tap.h"
#include "base/textfile.h"
#include "data/data.h"

#include <string.h>
#include <uchar.h>
#include <unistd.h>

#define COMPOSED "\xc3\xa9"
#define APART    "e\xcc\x81"

static char said[2048]; /* by the last look: "label|label", then the same of captions; or the error */
static char *warned;

static void describe(const orw_dataset *d, FILE *out) {
    for (int i = 0; d->labels && i < d->count; i++) {
        if (i) fputc('|', out);
        if (d->nouns)
            fprintf(out, "%d=%s", d->labels[i], d->nouns[d->labels[i]]);
        else
            fprintf(out, "%d", d->labels[i]);
    }
    for (int i = 0; d->captions && i < d->count; i++) fprintf(out, "%s%s", i ? "|" : "", d->captions[i]);
}

static bool look(void) {
    orw_dataset *d;
    if (!freopen("../warnings", "w", stderr)) abort();
    const bool good = orw_dataset_open("folder:.", NULL, &d) == ORW_OK;
    *said = '\0';
    FILE *out = fmemopen(said, sizeof said, "w");
    if (good)
        describe(d, out);
    else
        fputs(orw_error_text(), out);
    fclose(out);
    orw_dataset_destroy(&d);
    fflush(stderr);
    free(warned);
    if (orw_text_read("../warnings", 1 << 20, &warned) != ORW_OK) abort();
    return good;
}

static void put(const char *file, const void *bytes, size_t count) {
    FILE *out = fopen(file, "wb");
    if (!out || fwrite(bytes, 1, count, out) != count || fclose(out) != 0) abort();
}

static bool look_with(const char *file, const void *bytes, size_t count) {
    put(file, bytes, count);
    const bool good = look();
    unlink(file);
    return good;
}

/* The pictures are 1.png and an e with an accent, as a Mac stores it. */
#define E COMPOSED ".png"
static const struct {
    const char *what, *file, *text, *read /* NULL: refused */, *message;
} cases[] = {
    {"Windows", "labels.tsv",
     "\xef\xbb\xbf"
     "1.png\t7\r\n" E "\t12\r\n\r\n\x1a",
     "7|12", NULL},
    {"an old Mac", "labels.tsv", "1.png\t7\r" E "\t12", "7|12", NULL},
    {"aligned by tabs", "labels.tsv", "file\tclass\n1.png\t\t7\n# a, b\n" E " \t 12\t\n", "7|12", NULL},
    {"a title, a header, empty rows", "Labels.CSV", "Tiere, alle;\n;\nDatei;Klasse\n1.png;7,0\n;\n" E ";12\n", "7|12",
     NULL},
    {"pandas", "labels.csv", ",file,label\n0,1.png,7.0\n1," E ",1.2e+01\n", "7|12", NULL},
    {"more columns", "labels.csv", "sep=;\nid;Label;note;path\n1;12;;" E "\n2;7;x;./1.png\n", "7|12", NULL},
    {"names without endings", "labels.csv", "label,id\n1," COMPOSED "\n7,1\n", "7|1", NULL},
    {"paths of Windows", "labels.txt", "C:\\my\\f\\1.png\t7\nf/" E "\t12\n", "7|12", NULL},
    {"two tables joined", "labels.csv",
     "file,label\n1.png,7\n\xef\xbb\xbf"
     "file,label\n" E ",12\n",
     "7|12", NULL},
    {"blanks in quotes", "labels.tsv",
     "1.png\t\"a, b \"\n" E "\t\xc2\xa0"
     "a, b\n",
     "0=a, b|0=a, b", NULL},
    {"both forms of an accent", "labels.tsv", "1.png\t" APART "\n" APART ".png\t" COMPOSED,
     "0=" COMPOSED "|0=" COMPOSED, NULL},
    {"a pasted blank", "labels.tsv", "1.png\tx\xc2\xa0y\n" E "\tx y\n", "0=x y|0=x y", NULL},
    {"exponents", "labels.tsv", "1.png\t7E+00\n" E "\t12\n", "7|12", NULL},
    {"padded numbers", "labels.tsv", "1.png\t07\n" E "\t12\n", "0=07|1=12", NULL},
    {"a name among numbers", "labels.tsv", "1.png\t7\n" E "\tl2\n", "0=7|1=l2", "line 2: 'l2' is no plain number"},
    {"capitals", "labels.tsv", "1.png\tcat\n" E "\tCat\n", "1=cat|0=Cat", "'Cat' and 'cat'"},
    {"a gap among numbers", "labels.tsv", "1.png\t7\r\r\n" E "\t#N/A\r\r\n", NULL, "line 2: found '#N/A'"},
    {"an empty cell", "labels.csv", "file,label,note\n1.png,,x\n", "", "line 2: '1.png' has a text of 0 bytes"},
    {"a column twice", "labels.csv", "file,label,label\n1.png,1,2\n", "", "more columns"},
    {"Windows-1252", "labels.csv", "1.png,7\n\xe9.png,12\n", "", "line 2: is in another encoding"},
    {"a workbook", "labels.csv", "PK\3\4", "", "is a workbook"},
    {"a list of classes", "labels.txt", "cat\ndog\n", "", "not read: labels.txt"},
    {"a cell of two lines", "captions.csv", "1.png,\"a \"\"big\"\",\r\ndog\"\n" E ",x; y\n", "a \"big\", dog|x; y",
     NULL},
    {"quotes that are text", "captions.tsv", "1.png\t\"a\n" E "\t12\"\n", "\"a|12\"", NULL},
    {"a comma without quotes", "captions.csv", "1.png,a cat, asleep\n", "", "line 1: more columns"},
    {"and under a header", "captions.csv", "file,size,text\n1.png,3,a cat, asleep\n", "", "line 2: more columns"},
    {"both in one table", "metadata.csv", "file_name,text,label\n1.png,a,7\n" E ",b,12\n", "7|12a|b", NULL},
    {"neither in it", "metadata.csv", "file_name,size\n1.png,7\n" E ",12\n", "", "not read: metadata.csv"},
    {"JSON lines", "metadata.jsonl",
     "{\"file_name\":\"1.png\",\"text\":\"a\\nb\",\"label\":7}\r\n\n"
     "{\"file_name\":\"\\u00e9.png\",\"text\":[\"c\"],\"label\":12}",
     "7|12a b|c", NULL},
    {"too few of them", "metadata.jsonl", "{\"file_name\":\"1.png\",\"text\":\"a\"}", "", "1 of 2 pictures have none"},
    {"two columns of pictures", "labels.csv", "nearest,file_name,label\n" E ",1.png,7\n1.png," E ",12\n", "7|12", NULL},
    {"counted rows", "labels.csv", "id,photo,label\n1," E ",12\n2,1.png,7\n", "7|12", NULL},
    {"a column per class", "labels.csv", "file,cat,dog\n1.png,1,\n" E ",,1\n", "", "line 3: more columns"},
    {"a column per class", "labels.tsv", "file\tcat\tdog\n1.png\t1\t\n" E "\t\t1\n", NULL, "line 3: more columns"},
    {"several captions", "captions.txt", "image,caption\n1.png,a\n1.png,b\n" E ",c\n", "", "twice"},
    {"a list of them", "metadata.jsonl", "{\"file_name\":\"1.png\",\"text\":[\"a\",\"b\"]}", "", "a list"},
    {"a long label", "labels.csv", "1.png,a\n" E ",a name that is much longer than that of a class may be\n", "",
     "going on without"},
    {"a caption beside one picture only", "1.txt", "a cat", "", "captions in .txt files are left out: 1 of 2"},
};

static bool warned_once(const char *cause) {
    return strstr(warned, cause) && strchr(warned, '\n') == strrchr(warned, '\n');
}

static void test_wide(void) {
    char16_t text[] = u"\ufeff1.png\t\U0001f408\r\n\u00e9.png\tb\r\n", swapped[sizeof text / 2];
    const char32_t wider[] = U"\ufeff1.png\t\U0001f408\r\n\u00e9.png\tb\r\n";
    const char *read = "\xf0\x9f\x90\x88|b";
    swab(text, swapped, sizeof text);
    ok(look_with("captions.tsv", text, sizeof text - 2) && strcmp(said, read) == 0, "UTF-16");
    ok(look_with("captions.tsv", swapped, sizeof text - 2) && strcmp(said, read) == 0, "in the other order");
    ok(!look_with("captions.tsv", text + 1, sizeof text - 4) && strstr(said, "save it as UTF-8"), "without its mark");
    ok(!look_with("captions.tsv", wider, sizeof wider - 4) && strstr(said, "save it as UTF-8"), "UTF-32");
    ok(!look_with("captions.tsv", text, 16) && strstr(said, "is cut, damaged or not UTF-16"), "half a character: %s",
       said);
}

static void picture(const char *folder, const char *path) {
    if (orw_make_directories(folder) != ORW_OK || orw_png_write(path, 1, 1, 1, (const uint8_t *)"x") != ORW_OK) abort();
}

static void enter(const char *folder) {
    if (orw_make_directories(scratch(folder)) != ORW_OK || chdir(scratch(folder)) != 0) abort();
}

int main(void) {
    enter("f");
    picture(".", "1.png");
    picture(".", APART ".png");
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const bool read = look_with(cases[i].file, cases[i].text, strlen(cases[i].text));
        const bool told = cases[i].message ? strstr(read ? warned : said, cases[i].message) != NULL : !*warned;
        ok(told && (cases[i].read ? read && strcmp(said, cases[i].read) == 0 : !read), "%s, %s: %s", cases[i].file,
           cases[i].what, said);
    }
    test_wide();
    put("1.png.txt", "a cat\r\nasleep\r\n", 15);
    ok(look_with(COMPOSED ".txt", "a dog", 5) && strcmp(said, "a cat asleep|a dog") == 0 && !*warned,
       "captions beside the pictures: %s", said);
    char lengthy[1001];
    memset(lengthy, 'a', sizeof lengthy);
    ok(look_with(COMPOSED ".txt", "", 0) && !*said && warned_once("0 bytes"), "an empty one: all are left out");
    ok(look_with(COMPOSED ".txt", lengthy, sizeof lengthy) && !*said && warned_once("1001 bytes"), "a long one too");
    enter("g");
    picture(APART, APART "/1.png");
    picture(COMPOSED " ", COMPOSED " /1.png");
    ok(look() && strcmp(said, "0=" COMPOSED "|0=" COMPOSED) == 0, "folders that look alike are one class: %s", said);
    const char bare[] = "file_name,label,text\n1.png,7,a\n1.png,12,b\n";
    ok(look_with("metadata.csv", bare, strlen(bare)) && strcmp(said, "0=" COMPOSED "|0=" COMPOSED) == 0 &&
           warned_once("metadata.csv: line"),
       "also beside a table that does not fit them: %s", said);
    ok(orw_classes_same("a|" APART, "a|" COMPOSED) && !orw_classes_same("a|e", "a|" COMPOSED),
       "and fit a model of either");
    free(warned);
    return done_testing();
}
