# shellcheck shell=bash disable=SC2154,SC2034 # shares its variables with submit.sh and cost.sh
# memory.sh - turns the memory estimate of an experiment into options of sbatch. All sizes are MiB.

declare -A memory_options=() # by experiment; none: the cluster's default

# Prints how many ranks the partition holds, and how many of them its largest node does. Prints nothing where SLURM was not told its
# nodes' memory, and refuses to give any.
ranks_that_fit() { # ranks_that_fit PER_RANK PER_NODE
    about_partition '%N %c %m' --Node | awk -v need="$1" -v common="$2" -v each="$(ranks_per_node)" -v cpus="$(cpus_per_rank)" -v ranks="$ranks" '
        function min(a, b) { return a < b ? a : b }
        seen[$1]++ { next }
        { fit = $3 > common ? int(min(($3 - common) / need, $2 / cpus)) : 0; if ($3 > 1) told = 1 }
        fit < min(each + 0, ranks) { next }
        { all += fit; if (fit > most) most = fit }
        END { if (!NR) print ranks, ranks; else if (told) print all + 0, min(most + 0, ranks) }'
}

site_sets_memory() {
    [[ $ORW_SBATCH =~ --mem([=[:space:]]|-p) || -n ${SBATCH_MEM_PER_CPU:-}${SBATCH_MEM_PER_NODE:-}${SBATCH_MEM_PER_GPU:-} ]]
}

# SLURM multiplies --mem-per-cpu by all CPUs that a job gets, which may be more than its ranks ask for.
gets_further_cpus() {
    [[ "$ORW_SBATCH " =~ --(exclus[a-z]*([[:space:]]|=topo)|mincpus|cpus-per-g|core-spec|ntasks-per-[cs]) || -n ${SBATCH_EXCLUSIVE+set} ]] ||
        [[ $(about_partition %h) == *EXCLUSIVE* ]]
}

# These two print the options, or fail if the partition lacks the memory.
request_by_cpu() { # request_by_cpu PER_RANK PER_NODE
    local together cpus need fit
    together=$(ranks_per_node) cpus=$(cpus_per_rank)
    : "${together:=1}"                                           # a rank may be alone on its node
    together=$((ranks % together ? ranks % together : together)) # on the last node
    need=$((($1 + $2 / together + cpus - 1) / cpus))
    read -r fit _ <<< "$(ranks_that_fit $((need * cpus)) 0)"
    [ "$fit" -ge "$ranks" ] && echo "--mem-per-cpu=${need}M"
}

# Unless the site says how many ranks share a node, they are spread evenly over as few nodes as hold them.
request_by_node() { # request_by_node PER_RANK PER_NODE
    local together most nodes fit limit=''
    read -r fit most <<< "$(ranks_that_fit "$1" "$2")"
    [ "$fit" -ge "$ranks" ] || return 1
    together=$(ranks_per_node)
    if [ -z "$together" ]; then
        nodes=$(((ranks + most - 1) / most))
        together=$(((ranks + nodes - 1) / nodes))
        [ $nodes -eq 1 ] || limit=" --ntasks-per-node=$together"
    fi
    read -r fit _ <<< "$(ORW_RANKS_PER_NODE=$together ranks_that_fit "$1" "$2")" # smaller nodes do not count
    [ "$fit" -ge "$ranks" ] && echo "--mem=$(($1 * (together < ranks ? together : ranks) + $2))M$limit"
}

# Half as much again as the estimate, or the estimate, if the partition has that. Nothing is asked for where a part is unknown: a reward's
# program, the text encoders of sd3.
choose_memory() { # choose_memory PER_RANK PER_NODE SCORES
    local fit request=request_by_cpu
    ! site_sets_memory || return 0
    read -r fit _ <<< "$(ranks_that_fit "$1" "$2")"
    [ -n "$fit" ] || return 0
    [ "$fit" -ge "$ranks" ] ||
        die "$experiment: found $ranks ranks of $1 MiB, expected at most the $fit that the partition's memory and CPUs hold (--ranks, ORW_RANKS_PER_NODE)"
    [[ $3 -eq 0 && ${plan[driver]} != sd3 ]] || return 0
    ! gets_further_cpus || request=request_by_node
    memory_options[$experiment]=$($request $(($1 * 3 / 2 + 128)) $(($2 * 3 / 2)) || $request "$1" "$2" || true)
}
