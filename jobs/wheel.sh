# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with submit.sh and cost.sh
# wheel.sh - keeps each job of a wheel on one node: its MPI is PyPI's, which knows neither the cluster's launcher nor its network.

is_wheel() { [ -f "$root/BUNDLED.md" ]; }

refuse_nodes() { # refuse_nodes FOUND
    die "$1, but the MPI of a wheel is for one node; expected fewer --ranks, or orw built with the cluster's MPI (make install, or docs/python.md for pip)"
}

# For the $ranks of one experiment.
check_one_node() {
    local nodes together cpus
    is_wheel || return 0
    nodes=$(sbatch_option nodes N) together=$(ranks_per_node)
    cpus=$(about_partition '%N %c %m' --Node | awk '$2 + 0 > most { most = $2 + 0 } END { if (most) print most }')
    [[ ${nodes:-1} =~ ^1(-1)?$ ]] || refuse_nodes "ORW_SBATCH: found $nodes nodes"
    [ "${together:-$ranks}" -ge "$ranks" ] || refuse_nodes "$experiment: found $ranks ranks with $together on a node"
    [[ -z $cpus || $((ranks * $(cpus_per_rank))) -le $cpus ]] || refuse_nodes "$experiment: found $ranks ranks and nodes of $cpus CPUs"
}

check_one_node_memory() { # check_one_node_memory PER_RANK PER_NODE
    local most
    is_wheel && ! site_sets_memory || return 0
    read -r _ most <<< "$(ORW_RANKS_PER_NODE=1 ranks_that_fit "$1" "$2")"
    [ "${most:-$ranks}" -ge "$ranks" ] || refuse_nodes "$experiment: found $ranks ranks of $1 MiB and nodes that hold $most"
}
