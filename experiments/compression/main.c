/* compression - one of the names of the program in src/program/drivers.c. The experiment is its configurations. */
#include "program/experiment.h"

int main(int argc, char **argv) {
    return orw_experiment_main(argc, argv, "compression");
}
