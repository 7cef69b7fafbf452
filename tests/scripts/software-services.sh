#!/usr/bin/env bash
# The agent keeps track of a service: of its setup across boots, and of its processes in nested control groups.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir root || exit 1
# As a container runtime does, it moves two levels down and enables a controller on the way there.
# The innermost group has the name of the other service's.
cat >root/nests <<'END'
set -e
own=/sys/fs/cgroup$(cut -d: -f3 /proc/self/cgroup)
echo "runs in $own"
mkdir -p "$own/slice/service-00"
echo 0 >"$own/slice/service-00/cgroup.procs"
for group in /sys/fs/cgroup "$own" "$own/slice"; do
    echo +pids >"$group/cgroup.subtree_control"
done
while :; do
    echo line >>log && sync log && sleep 0.1
done
END
cat >it.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
images: {it: {folder: root}}
vms:
  db:
    node: node1
    memory: 96MiB
    disks: [64MiB]
    guest:
      image: it
      console: db.log
      services:
        idle: {setup: echo prepares, run: sleep 1000, user: '1000'}
        nests: exec sh /nests
timeline:
  - {call: {machine: db, service: nests, name: fsync}, nth: 3, fault: {machine: db, service: nests, kill: true}, as: first}
  - {call: {machine: db, service: nests, name: fsync}, nth: 6, fault: {machine: db, reboot: true, for: 1ms}, as: second}
end: {at: 4s}
expect: [first.start, second.start, db.ready]
END
build_images it.yaml
expect_exit 0 "$orrery" run it.yaml
[[ $(grep -c 'runs in /sys/fs/cgroup/service-01$' db.log) == 3 ]] || fail "a start has left the service's group: $(grep 'runs in' db.log)"
[[ $(grep -c ': prepares' db.log) == 1 && $(grep -c 'is being set up' db.log) == 1 ]] || fail "the setup is not told once: $(<db.log)"
