/* test_column_names.c - a reward finds the names of its host's columns in ORW_COLUMNS, and no others. */
#include <stdlib.h>

#include "../scratch.h"
#include "../tap.h"
#include "base/local.h"
#include "reward/reward.h"
#include "table/tabular.h"

/* Answers one sample with the length of the variable. */
static const char script[] = "$| = 1; read STDIN, $_, 48; print pack 'Vf<', 1, length $ENV{ORW_COLUMNS}; <STDIN>";

static double length_seen(const char *text) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    ORW_LOCAL(orw_columns_destroy) orw_columns *columns = NULL;
    orw_reward reward = orw_reward_command;
    double score = -1;
    if (orw_config_create(&config, (const orw_option *const[]){ORW_REWARD_TABLES, NULL}) != ORW_OK) return score;
    if (text && orw_columns_parse(text, &columns) != ORW_OK) return score;
    const orw_reward_host host = {.config = config, .height = 1, .width = 1, .channels = 2, .columns = columns};
    const char *command = ORW_FORMAT("perl '%s'", scratch_write("length.pl", script, sizeof script - 1));
    if (reward.open(&reward, &host, command) != ORW_OK ||
        orw_reward_score(&reward, NULL, &(orw_scored){.count = 1, .x = (const float[]){1, 2}}, &score) != ORW_OK)
        diag("%s", orw_error_text());
    reward.close(&reward);
    return score;
}

int main(void) {
    setenv("ORW_COLUMNS", "another table", 1);
    ok(length_seen("{\"names\": [\"a\", \"b\"], \"mean\": [0, 0], \"scale\": [1, 1]}") == 3,
       "a reward gets the names of its host");
    ok(length_seen(NULL) == 0, "and none from the environment");
    return done_testing();
}
