/* test_column_names.c - rewards of two experiments in one process each find their own names in ORW_COLUMNS. */
#include "../scratch.h"
#include "../tap.h"
#include "base/context.h"
#include "base/local.h"
#include "reward/reward.h"

/* Answers one sample with the length of the variable. */
static const char script[] = "$| = 1; read STDIN, $_, 48; print pack 'Vf<', 1, length $ENV{ORW_COLUMNS}; <STDIN>";

/* Of a reward that is opened under the names `before`, and starts after another experiment has named its columns. */
static double length_seen(char *columns, const char *before) {
    ORW_LOCAL(orw_config_destroy) orw_config *config = NULL;
    orw_context context = {.columns = columns};
    orw_reward reward = orw_reward_command;
    double score = -1;
    if (orw_config_create(&config, (const orw_option *const[]){ORW_REWARD_TABLES, NULL}) != ORW_OK) return score;
    orw_config_attach(config, &context);
    const orw_reward_host host = {.config = config, .height = 1, .width = 1, .channels = 2};
    const char *command = ORW_FORMAT("perl '%s'", scratch_write("length.pl", script, sizeof script - 1));
    if (orw_rewards_name_columns(before != NULL, &before) != ORW_OK || reward.open(&reward, &host, command) != ORW_OK ||
        orw_rewards_name_columns(1, (const char *const[]){"another table"}) != ORW_OK ||
        orw_reward_score(&reward, NULL, &(orw_scored){.count = 1, .x = (const float[]){1, 2}}, &score) != ORW_OK)
        diag("%s", orw_error_text());
    reward.close(&reward);
    return score;
}

int main(void) {
    char columns[] = "{\"names\": [\"a\", \"b\"], \"mean\": [0, 0], \"scale\": [1, 1]}";
    ok(length_seen(columns, "other") == 3, "a reward gets the names of its experiment");
    ok(length_seen(NULL, "given") == 5, "or else those that a program gave before opening it");
    ok(length_seen(NULL, NULL) == 0, "and none that were given later");
    return done_testing();
}
