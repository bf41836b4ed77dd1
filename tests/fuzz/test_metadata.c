/* test_metadata.c - what other programs lay beside a picture: the input under each of their names in turn. */
#include "data/data.h"

#include "fuzz.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size) {
    static const char *const files[] = {"f/metadata.jsonl", "f/metadata.csv", "f/labels.csv", "f/a.txt", "f/b.jpg"};
    static const orw_dataset_options options = {.size = 2};
    char name[PATH_MAX + 16];
    if (!orw_file_exists(scratch("f/a.png"))) {
        fuzz_must(orw_make_directories(scratch("f")), "a folder");
        fuzz_must(orw_png_write(scratch("f/a.png"), 1, 1, 1, (const uint8_t *)"x"), "a picture");
    }
    snprintf(name, sizeof name, "folder:%s", scratch("f"));
    for (size_t k = 0; k < sizeof files / sizeof *files; k++) {
        orw_dataset *dataset = NULL;
        scratch_write(files[k], data, size);
        if (fuzz_read(orw_dataset_open(name, &options, &dataset))) {
            if (dataset->labels && dataset->labels[0] >= dataset->classes) fuzz_fail("a label beyond the classes");
            if (dataset->captions && (!*dataset->captions[0] || strpbrk(dataset->captions[0], "\t\r\n")))
                fuzz_fail("a caption that is not one line");
        }
        orw_dataset_destroy(&dataset);
        unlink(scratch(files[k]));
    }
    return 0;
}
