/* test_workers.c - forks make items, which are taken in their order; failures and deaths are told. */
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../tap.h"
#include "parallel/workers.h"

enum { ITEMS = 7, NUMBERS = 50000 /* more than a pipe holds */ };

typedef struct result {
    pid_t maker;
    int numbers[NUMBERS];
} result;

typedef struct trial {
    int fails_from, dies_at, refused_at;
    int taken, wrong;
    pid_t makers[ITEMS];
} trial;

static orw_status make(void *context, int item, void *into) {
    const trial *self = context;
    result *made = into;
    if (item == self->dies_at) raise(SIGKILL);
    if (item >= self->fails_from) return orw_error(ORW_ERR_NUMERIC, "item %d", item);
    made->maker = getpid();
    for (int i = 0; i < NUMBERS; i++) made->numbers[i] += item + i;
    return ORW_OK;
}

static orw_status take(void *context, int item, const void *from) {
    trial *self = context;
    const result *made = from;
    if (item == self->refused_at) return orw_error(ORW_ERR_INPUT, "refused");
    self->wrong += item != self->taken++;
    for (int i = 0; i < NUMBERS; i++) self->wrong += made->numbers[i] != item + i;
    self->makers[item] = made->maker;
    return ORW_OK;
}

static orw_status attempt(int jobs, size_t working_bytes, trial *self) {
    return orw_workers_run(jobs, &(orw_items){ITEMS, sizeof(result), working_bytes, make, take, self});
}

static int makers_of(const trial *self) {
    int count = 1;
    while (count < ITEMS && self->makers[count] != self->makers[0]) count++;
    return count;
}

int main(void) {
    const trial fine = {.fails_from = ITEMS, .dies_at = -1, .refused_at = -1};
    for (int jobs = 1; jobs <= 9; jobs += 2) {
        trial t = fine;
        const bool good = attempt(jobs, 0, &t) == ORW_OK && t.taken == ITEMS && t.wrong == 0;
        ok(good && makers_of(&t) == (jobs < ITEMS ? jobs : ITEMS), "%d jobs give all items in order", jobs);
    }
    trial t = fine;
    ok(attempt(3, (size_t)1 << 50, &t) == ORW_OK && t.makers[1] == getpid(), "without memory for forks there are none");
    t = fine, t.fails_from = 2;
    ok(attempt(3, 0, &t) == ORW_ERR_NUMERIC && strcmp(orw_error_text(), "item 2") == 0 && t.taken == 2,
       "the first failure is told, with its text");
    t = fine, t.dies_at = 4;
    ok(attempt(3, 0, &t) == ORW_ERR_SYSTEM && t.taken == 4, "and a fork that is killed");
    t = fine, t.refused_at = 1;
    ok(attempt(3, 0, &t) == ORW_ERR_INPUT && t.taken == 1, "a failure in taking ends the work");
    ok(waitpid(-1, NULL, WNOHANG) < 0, "no fork is left");
    return done_testing();
}
