/* test_distance.c - the distance on the path does not ask a network that predicts noise where solvers do not. */
#include "../model/support.h"
#include "../tap.h"
#include "sampling/samples.h"

/* Predictions that differ by e are e / t apart. With t >= 1/24 the mean of 1 / t^2 is 24 + 23; down to the schedule's
 * end it would be 315. */
int main(int argc, char **argv) {
    orw_network *network = build("kind=unet2d in_channels=1 height=1 width=1 block_out_channels=4 norm_num_groups=2 "
                                 "down_block_types=DownBlock2D up_block_types=UpBlock2D",
                                 "layers_per_block=1 attention_head_dim=4");
    float *values = orw_network_values(network), *reference = orw_network_values(network);
    orw_comm *comm = NULL;
    orw_sample_set set;
    orw_tape *tape = NULL;
    double distance = 0;
    *orw_parameter_data(orw_network_parameter(network, orw_network_find(network, "conv_out.bias")), values) = 1;
    if (orw_comm_begin(&argc, &argv, &comm) != ORW_OK || orw_tape_create(&tape) != ORW_OK) abort();
    const orw_place place = {.comm = comm};
    const orw_finetune_setup setup = {.place = &place, .network = network, .reference = reference};
    orw_runner runner = orw_runner_of(&place, &(orw_sampling_settings){.shards = 8, .guidance = 1});
    if (orw_sample_set_open(&setup, &runner, tape, 4096, 1, 0, &set) != ORW_OK) abort();
    orw_sample_set_begin(&set, &(orw_field){network, values}, ORW_PURPOSE_EVALUATE, 0);
    orw_velocity_distance(&set, 1, NULL, &distance);
    ok(distance > 40 && distance < 54, "predicted noise counts 47 times: %.1f", distance);
    orw_sample_set_close(&set);
    orw_tape_destroy(&tape);
    free(values);
    free(reference);
    orw_network_destroy(&network);
    orw_comm_end(&comm, ORW_OK);
    return done_testing();
}
