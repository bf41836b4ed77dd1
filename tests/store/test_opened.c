/* test_opened.c - a file that another program holds open for writing, or held when it was killed, is read as it is. */
#include "../scratch.h"
#include "../tap.h"
#include "store/store.h"

#include <fcntl.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

enum { FLAGS = 512 + 11 }; /* of HDF5's superblock */

static float weights[3] = {1, 2, 3};

static bool comes_back(orw_checkpoint *checkpoint) {
    bool found = false;
    weights[2] = 0;
    return orw_checkpoint_load(checkpoint, scratch("run"), &found) == ORW_OK && found && weights[2] == 3;
}

/* Returns the byte as it was. */
static int flip(const char *path, off_t at, int bits) {
    unsigned char byte;
    const int file = open(path, O_RDWR);
    if (pread(file, &byte, 1, at) != 1 || pwrite(file, &(unsigned char){byte ^ bits}, 1, at) != 1) abort();
    close(file);
    return byte;
}

int main(void) {
    orw_checkpoint *checkpoint = NULL;
    char path[ORW_OUTPUT];
    snprintf(path, sizeof path, "%s", scratch("run/" ORW_CHECKPOINT));
    if (!ok(orw_make_directories(scratch("run")) == ORW_OK && orw_checkpoint_create(&checkpoint) == ORW_OK &&
                orw_checkpoint_add_floats(checkpoint, "weights", weights, 3) == ORW_OK &&
                orw_checkpoint_save(checkpoint, scratch("run")) == ORW_OK,
            "a checkpoint: %s", orw_error_text()))
        return done_testing();
    flip(path, FLAGS, 1);
    ok(!comes_back(checkpoint) && strstr(orw_error_text(), "damaged"), "a flipped bit in the mark's place is damage");
    ok(!strstr(orw_error_text(), "remove"), "for which nothing is to be destroyed: %s", orw_error_text());
    flip(path, FLAGS, 1);

    const pid_t notebook = fork();
    if (notebook < 0) abort();
    if (notebook == 0) {
        H5Fflush(H5Fopen(path, H5F_ACC_RDWR, H5P_DEFAULT), H5F_SCOPE_GLOBAL);
        raise(SIGSTOP);
        _exit(0);
    }
    waitpid(notebook, NULL, WUNTRACED);
    if (!flip(path, FLAGS, 0)) diag("this HDF5 does not mark the file");
    ok(comes_back(checkpoint), "it is read while another program has it open for writing");
    kill(notebook, SIGKILL);
    waitpid(notebook, NULL, 0);
    ok(comes_back(checkpoint), "and after that was killed");
    flip(path, 900, 4);
    ok(!comes_back(checkpoint) && strstr(orw_error_text(), "damaged"), "the mark hides no damage");
    orw_checkpoint_destroy(&checkpoint);
    return done_testing();
}
