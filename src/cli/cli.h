/* cli.h - the commands of `orw`: each gets its own arguments (argv[0] is the command's name) and returns the exit
 * status: 0, 1 (a check failed), or ORW_EXIT_ERROR after one line on stderr. */
#ifndef ORW_CLI_H
#define ORW_CLI_H

#include "base/arguments.h"

int orw_cli_bench(int argc, char **argv);
int orw_cli_alike(int argc, char **argv);
int orw_cli_condition(int argc, char **argv);
int orw_cli_distance(int argc, char **argv);
int orw_cli_export(int argc, char **argv);
int orw_cli_export_weights(int argc, char **argv);
int orw_cli_grid(int argc, char **argv);
int orw_cli_import(int argc, char **argv);
int orw_cli_import_prompts(int argc, char **argv);
int orw_cli_info(int argc, char **argv);
int orw_cli_judge(int argc, char **argv);
int orw_cli_parity(int argc, char **argv);
int orw_cli_probe(int argc, char **argv);
int orw_cli_reconstruct(int argc, char **argv);
int orw_cli_reward(int argc, char **argv);
int orw_cli_round(int argc, char **argv);
int orw_cli_sample(int argc, char **argv);
int orw_cli_score(int argc, char **argv);
int orw_cli_experiment(int argc, char **argv);
int orw_cli_script(int argc, char **argv); /* report, and those of scripts/commands.sh */
int orw_cli_tune(int argc, char **argv);
int orw_cli_watch(int argc, char **argv);

/* orw_cli_parse, which moves the operands to the front of argv. A number of them outside of [least, most] is refused
 * with the usage's first line. */
orw_status orw_cli_read(int argc, char **argv, const char *usage, const orw_cli_option *options, int least, int most,
                        orw_cli_operands *operands);
/* Whether --help is among the arguments; if so the usage has been printed. */
bool orw_cli_help(int argc, char **argv, const char *usage);
/* A command from its arguments to its exit status: help, or what `answer` does about the request that the options have
 * filled in. */
int orw_cli_run(int argc, char **argv, const char *usage, const orw_cli_option *options, int least, int most,
                orw_status (*answer)(void *request, const orw_cli_operands *operands), void *request);
/* Before any work: where `output` is written to, as orw_output_place; ORW_ERR_INPUT also where it is one of the files
 * `inputs` (NULL-terminated) under any name: writing it would destroy what is read. */
orw_status orw_cli_output(const char *output, const char *const *inputs, char place[ORW_OUTPUT]);
/* ORW_ERR_INPUT where `place`, which `output` is written to, is a file that a run has left. */
orw_status orw_cli_spare(const char *output, const char *place);
/* A failure's text with `path` before it, where it does not name it. */
orw_status orw_cli_named(orw_status status, const char *path);
/* orw --version: version and commit, then build, libraries and machine, a line each. */
orw_status orw_cli_version(void);
/* Prints a failure's line and returns the exit status. */
int orw_cli_status(orw_status status);
/* Of `count` words, the one nearest to `word`: what the user may have meant. */
const char *orw_cli_nearest(const char *word, const char *const *words, int count);

#endif
