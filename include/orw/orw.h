/* orw.h - the one header that a program includes. docs/library.md explains the interface, which is these names:
 *
 * process        orw_comm, orw_cpu_prepare, orw_comm_begin, orw_comm_rank, orw_comm_end, orw_version
 * errors         orw_status, ORW_OK, ORW_STOPPED, ORW_ERR_INPUT, ORW_ERR_SYSTEM, ORW_CALL, orw_error, orw_error_text
 * configuration  orw_config, orw_option, ORW_FINETUNE_TABLES, orw_config_create, orw_config_read, orw_config_set,
 *                orw_config_int, orw_config_real, orw_config_destroy
 * dictionaries   orw_dictionary, orw_dictionary_create, orw_dictionary_set, orw_dictionary_destroy
 * networks       orw_network, orw_model_load, orw_network_create, orw_network_values, orw_network_initialise,
 *                orw_network_destroy
 * rewards        orw_reward, orw_scored, orw_tape, orw_rewards, orw_rewards_only
 * methods        orw_method, orw_method_of_run, orw_method_clear
 * fine-tuning    orw_place, ORW_STAGES_OF_RUN, orw_place_identity, orw_finetune_setup, orw_finetune
 *
 * A reward plugin includes reward_plugin.h instead. Everything else in this folder may change with a release, and new
 * programs should not use it. */
#ifndef ORW_ORW_H
#define ORW_ORW_H

#include "base/version.h"
#include "program/program.h"

/* The option tables that orw_finetune reads, for the list that orw_config_create takes. */
#define ORW_FINETUNE_TABLES                                                                                            \
    orw_train_options, orw_pretrain_options, orw_solver_options, orw_method_options, orw_run_options,                  \
        ORW_METHODS(ORW_METHOD_TABLE) orw_finetune_options

#endif
