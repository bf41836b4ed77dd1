# hosts.t - a job on two hosts of which one vanishes ends soon, and goes on to the same bits. The hosts are network namespaces.
. "$ORW_ROOT/tests/tap.sh"

program=$BUILD/bin/target_image
config=$("$ORW_ROOT/tests/smoke" smoke tiny)
needs ip unshare h5diff
mpirun --version 2> /dev/null | grep -q 'Open MPI) 4' || skip_all "mpirun is not one of Open MPI 4"
here=orw-here-$$ there=orw-there-$$
ip netns add $here 2> /dev/null || skip_all "network namespaces cannot be made here"
end() {
    for space in $here $there; do
        # shellcheck disable=SC2046
        kill -9 $(ip netns pids $space 2> /dev/null) 2> /dev/null
        ip netns del $space 2> /dev/null
    done
}
trap end EXIT
trap 'exit 1' TERM INT
{ ip netns add $there && ip -n $here link add wire type veth peer name wire netns $there && ip -n $here addr add 10.213.77.1/24 dev wire &&
    ip -n $there addr add 10.213.77.2/24 dev wire; } 2> setup.log || skip_all "no wire between namespaces: $(head -n 1 setup.log)"
for space in $here $there; do
    ip -n $space link set lo up
    ip -n $space link set wire up
done

# What Open MPI calls to start its daemon on a host, as ssh would: agent HOST COMMAND.
cat > agent << END
#!/bin/sh
shift
exec ip netns exec $there unshare --uts --mount sh -c 'hostname orw-there; mount --bind $PWD/hosts /etc/hosts; exec sh -c "\$0"' "\$*"
END
cat > two-hosts << END
#!/bin/sh
exec ip netns exec $here unshare --uts --mount sh -c 'hostname orw-here; mount --bind $PWD/hosts /etc/hosts; exec "\$@"' sh \
    mpirun --host orw-here:1,10.213.77.2:1 --bind-to none --mca plm_rsh_agent "$PWD/agent" --mca mpi_yield_when_idle 1 --mca btl tcp,self \
    --mca btl_tcp_if_include 10.213.77.0/24 --mca oob_tcp_if_include 10.213.77.0/24 -n 2 "\$@"
END
printf '127.0.0.1 localhost\n10.213.77.1 orw-here\n10.213.77.2 orw-there\n' > hosts
chmod +x agent two-hosts
run ip netns exec $here unshare --uts --mount sh -c 'hostname orw-here && mount --bind hosts /etc/hosts'
[ "$status" -eq 0 ] || skip_all "no host names of their own: $err"
tiny='--set pretrain.warmup=0 --set finetune.rounds=150 --set solver.steps=2
    --set checkpoint.rounds=1 --set evaluate.every=100 --set samples.every=0 --set sweep.orw=0.3 --set sweep.offline= --set sweep.seeds=1'
# shellcheck disable=SC2086
"$program" "$config" $tiny --out one > one.log 2>&1
is $? 0 "a run on one host"

run=two/target_image/runs/orw-alpha0.3-seed1
start() { # start VARIABLE=VALUE...: two hosts, until they have written a checkpoint
    touch began
    ip -n $there link set wire up
    # shellcheck disable=SC2086
    env "$@" ./two-hosts "$program" "$config" $tiny --out two > two.log 2>&1 &
    job=$!
    for _ in $(seq 600); do
        [ -z "$(find $run/checkpoint.h5 -newer began 2> /dev/null)" ] && kill -0 $job 2> /dev/null || break
        sleep 0.1
    done
    [ -e $run/checkpoint.h5 ] && kill -0 $job 2> /dev/null
    report $? "two hosts work on the same" || sed 's/^/#   /' two.log
}
vanish() { # vanish PATTERN: until the log says so
    ip -n $there link set wire down
    for _ in $(seq 600); do
        ! grep -q "$1" two.log || break
        sleep 0.1
    done
    like "$(cat two.log)" "$1" "one vanishes, which is said"
}
clear_hosts() { for space in $here $there; do ip netns pids $space | xargs -r kill -9 2> /dev/null; done; }

# The ranks' own watch, under any launcher.
start ORW_NODE_TIMEOUT=2
ranks_in() { ip netns pids "$1" | while read -r pid; do ! grep -qx target_image "/proc/$pid/comm" || echo "$pid"; done; }
suspended=$(ranks_in $here)
kill -STOP "$(ranks_in $there)" "$suspended" && sleep 3
kill -CONT "$suspended" && sleep 3
kill -0 $job && ! grep -q 'node lost' two.log
report $? "neither a suspension beyond the timeout nor a rank that stays stopped is taken for a lost node"
vanish "orw: error: node lost: orw-here cannot reach orw-there"
clear_hosts
wait $job

# mpirun's, as reproduce.sh and jobs set it, but in less time.
start ORW_NODE_TIMEOUT=0 OMPI_MCA_oob_tcp_keepalive_time=1 OMPI_MCA_oob_tcp_keepalive_intvl=1 OMPI_MCA_oob_tcp_keepalive_probes=2
vanish "lost\|terminate\|died\|unable"
wait $job
[ $? -ne 0 ]
report $? "the job ends with a status that is not 0"
# shellcheck disable=SC2086
run env ORW_NODE_TIMEOUT=soon $ORW_MPIRUN -n 2 "$program" "$config" --out never
is "$status $(grep -c "^orw: error: ORW_NODE_TIMEOUT: found 'soon', expected seconds" tap.err)" "2 1" "a timeout that is no number"
# shellcheck disable=SC2086
"$program" "$config" $tiny --out two > more.log 2>&1
is $? 0 "the same command goes on"
is "$("$ORW_ROOT/scripts/same-results.sh" one two 2>&1)" "" "to the same bits"

done_testing
