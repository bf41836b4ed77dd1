# shellcheck shell=sh disable=SC2034 # cluster_why is read by the test
# hosts.sh - the SLURM of cluster.sh on three hosts, for root: head, node1 and node2. Each has namespaces of its own for network, name,
# processes and mounts; the file system is common but for /dev/shm and the folder $hosts_disk. A bridge in head joins them, and nothing
# leads out. A host is the process tree below its PID 1, so that killing one process switches it off.
# shellcheck source=tests/jobs/cluster.sh
. "$ORW_ROOT/tests/jobs/cluster.sh"

hosts_disk='' # short, since it holds sockets

hosts_address() { case $1 in head) echo 192.0.2.10 ;; *) echo "192.0.2.${1#node}" ;; esac; }
hosts_ip() {
    hosts_space=orw-$$-$1
    shift
    ip -n "$hosts_space" "$@"
}

hosts_connect() {
    for hosts_name in head node1 node2; do
        ip netns add "orw-$$-$hosts_name" && hosts_ip $hosts_name link set lo up || return 1
        if [ $hosts_name = head ]; then
            hosts_ip head link add eth0 type bridge
        else
            hosts_ip head link add $hosts_name up master eth0 type veth peer name eth0 netns "orw-$$-$hosts_name"
        fi || return 1
        hosts_ip $hosts_name address add "$(hosts_address $hosts_name)/24" dev eth0 && hosts_ip $hosts_name link set eth0 up || return 1
        echo "$(hosts_address $hosts_name) $hosts_name" >> cluster/hosts
    done
}

hosts_configure() {
    echo '127.0.0.1 localhost' > cluster/hosts
    echo 'CgroupPlugin=cgroup/v1' > cluster/cgroup.conf # slurmd would look for the version, which a namespace does not show
    cluster_settings "$hosts_disk" 10 > "$SLURM_CONF"
    cat >> "$SLURM_CONF" << END
SlurmctldHost=head
SlurmdTimeout=30
TmpFS=$hosts_disk
NodeName=node[1-2] CPUs=2 RealMemory=2000
PartitionName=main Nodes=node[1-2] Default=YES MaxTime=INFINITE State=UP
END
    cat > cluster/init << 'END'
# init HOST DISK: PID 1 of a host, in the folder cluster/.
set -e
read -r outside _ < /proc/self/stat
hostname "$1"
mount -t proc proc /proc
mount -t tmpfs tmpfs /dev/shm
mount --bind hosts /etc/hosts
[ ! -e /etc/resolv.conf ] || mount --bind /dev/null /etc/resolv.conf
mount --bind "$1" "$2"
munged --force --key-file="$PWD/munge.key" --socket="$2/munge" --pid-file="$2/munged.pid" --log-file="$2/munge.log" --seed-file="$2/seed"
if [ "$1" = head ]; then slurmctld -D & else slurmd -D -d "$PWD/bin/slurmstepd" & fi
echo "$outside" > "$1.pid"
wait
END
}

# A node's disk is empty at every start, as after a reinstallation.
hosts_boot() {
    rm -rf "cluster/$1" "cluster/$1.pid"
    mkdir -p "cluster/$1/state" "cluster/$1/spool"
    [ "$1" = head ] || hosts_ip head link set "$1" master eth0
    (cd cluster && TMPDIR=$hosts_disk exec ip netns exec "orw-$$-$1" unshare --uts --ipc --mount --pid --kill-child sh init "$1" "$hosts_disk") \
        < /dev/null >> "cluster/$1.log" 2>&1 &
    cluster_wait test -s "cluster/$1.pid"
}

# The cable goes first, so that its kernel tells nobody.
hosts_crash() {
    [ -s "cluster/$1.pid" ] || return 0
    [ "$1" = head ] || hosts_ip head link set "$1" nomaster
    hosts_pid=$(cat "cluster/$1.pid")
    rm "cluster/$1.pid"
    kill -KILL "$hosts_pid"
    cluster_wait test ! -e "/proc/$hosts_pid"
}

# hosts_isolate on|off: the nodes reach head, but not each other.
hosts_isolate() { for hosts_name in node1 node2; do bridge -n "orw-$$-head" link set dev $hosts_name isolated "$1"; done; }

hosts_run() { # hosts_run HOST COMMAND...: in the working directory
    hosts_pid=$(cat "cluster/$1.pid")
    shift
    nsenter --target "$hosts_pid" --net --uts --ipc --mount --pid env -C "$PWD" TMPDIR="$hosts_disk" \
        OMPI_MCA_mpi_yield_when_idle=1 OMPI_ALLOW_RUN_AS_ROOT=1 OMPI_ALLOW_RUN_AS_ROOT_CONFIRM=1 "$@"
}

hosts_idle() { [ "$(hosts_run head sinfo -h -o '%D %T' 2> /dev/null)" = '2 idle' ]; }

# On failure $cluster_why; status 1 where this machine cannot have them, 2 where they should have started.
hosts_start() {
    cluster_prepare || return 1
    hosts_disk=$(mktemp -d /tmp/orw-host.XXXXXX)
    hosts_configure
    hosts_connect 2> cluster/ip.log || { cluster_why="no network namespaces: $(head -n 1 cluster/ip.log)"; return 1; }
    hosts_boot head && hosts_boot node1 && hosts_boot node2 && { cluster_wait hosts_idle || cluster_wait hosts_idle; } && return 0
    cluster_why="its hosts do not start: $(tail -q -n 1 cluster/*.log | paste -sd ' ')"
    return 2
}

hosts_stop() {
    for hosts_name in node1 node2 head; do
        hosts_crash $hosts_name
        ip netns delete "orw-$$-$hosts_name" 2> /dev/null
    done
    [ -z "$hosts_disk" ] || rmdir "$hosts_disk"
}
