#!/usr/bin/env bash
# System calls that fail in a guest, the choice of what a power cut keeps, and plans with both.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/guest-files.sh
. "$root/tests/lib/tools/guest-files.sh"

while IFS='|' read -r item complaint; do
    echo "{extends: world.yaml, timeline: [{$item}]}" >bad.yaml
    expect_exit 2 "$orrery" run bad.yaml
    expect_said "$complaint"
done <<'END'
at: 1s, fault: {machine: db, call-fails: true}|needs 'calls'
at: 1s, fault: {machine: db, call-fails: true, calls: sync, error: ENOSPC}|its only error is EIO
at: 1s, fault: {machine: db, call-fails: true, calls: all, service: x}|has no service
at: 1s, fault: {machine: db, call-fails: true, calls: all, files: log}|has to begin with
at: 1s, fault: {machine: db, write-back: journal, files: /a}|'files' makes sense only
at: 1s, fault: {machine: node1, write-back: journal}|is no VM with an image and a disk
call: {machine: db, name: fsync}, fault: {machine: db, call-fails: true, error: short-write}|its only error is EIO
call: {machine: db, name: sendto}, fault: {machine: db, call-fails: true}|writes, syncs, creates or renames
call: {machine: node1, name: rt_write}, fault: {machine: node1, call-fails: true, times: 1}|only for the calls of a VM
END
expect_exit 2 "$orrery" run world.yaml --set vms.db.guest.commit-interval=1500ms
expect_said 'whole seconds'

# ---- failing calls ----

for translator in on off; do
    ORRERY_TRANSLATOR=$translator expect_exit 0 "$orrery" run calls.yaml --record $translator.orr --json calls.json
done
cmp -s on.orr off.orr || fail 'the translator changes the run'
check_idle_faults

expect_exit 0 "$orrery" run neighbours.yaml
# Linux repeats a failed write to a SCSI disk.
expect_exit 0 "$orrery" run neighbours.yaml --set 'vms.db.disks=[{size: 300MiB, bus: scsi}]' --set timeline.0.fault.times=4

# ---- folders of the image can be renamed, and stay so after a power cut ----

mkdir -p moved/{var/lib/db,tmp/old} && cp -r root/bin moved && echo 7 | tee moved/var/lib/db/file >moved/tmp/old/file
cat >moved.yaml <<'END'
extends: world.yaml
images: {toy: {folder: moved}}
timeline:
  - {when: db.ready, as: moves, exec: {vm: db, run: "try rename /tmp/old /tmp/new 0 -1 && try rename /var/lib/db /var/aside 0 -1 && sync /var"}}
  - {when: moves.end, as: writes, exec: {vm: db, run: echo 8 >/var/aside/unsynced}}
  - {when: writes.end, as: cut, fault: {machine: node1, crash: true, for: 1ms}}
  - {when: cut.end and db.ready, as: kept, exec: {vm: db, run: test ! -e /var/lib/db && cat /var/aside/file}}
expect: [moves.status == 0, kept.value == 7]
END
build_images moved.yaml
expect_exit 0 "$orrery" run moved.yaml --record moved.orr
expect_exit 0 "$orrery" export moved.orr --jsonl -
expect_said /var/aside/unsynced

# ---- what a power cut keeps ----

check_cuts
keeps 'write-back: journal' 'zeros.value == 3'

cat >commit.yaml <<'END'
extends: world.yaml
timeline:
  - {at: 2s, exec: {vm: db, run: sync && echo 1 >new}}
  - {at: 10s, fault: {machine: node1, crash: true, for: 1ms}}
  - {at: 12s, exec: {vm: db, run: test -e new -a ! -s new}, as: empty}
expect: [empty.status == 0]
END
expect_exit 1 "$orrery" run commit.yaml
expect_exit 0 "$orrery" run commit.yaml --set vms.db.guest.commit-interval=5s

# With this seed, the cut would tear the superblock.
echo '{extends: world.yaml, timeline: [{at: 0.5s, fault: {machine: node1, crash: true, for: 1s}}], expect: [db.ready]}' >torn.yaml
expect_exit 0 "$orrery" run torn.yaml --set end.after-last=2s --set 'nodes.node1.disks=[{size: 2GiB, atomic: 512B, lazy-cache: true, keeps: subset}]'

# ---- plans ----

store() { # ADD LIST
    cat >store.yaml <<END
nodes: {node1: {memory: 1GiB, disks: [{size: 2GiB, atomic: 512B}]}}
images: {toy: {folder: root}}
vms: {db: {node: node1, memory: 128MiB, disks: [64MiB], guest: {image: toy}}}
timeline: [{when: db.ready, as: w, workload: {vm: db, servers: db, for: 1s, every: 100ms, add: '$1', list: '$2'}}]
end: {when: w.end, at-most: 3min}
expect: [w.invented == 0, $3]
accept: [wrong-answers/w/lost] # Only an expectation makes a loss the finding.
END
}
finds() { # WORDS FAMILY OPTION...
    expect_exit 1 "$orrery" fuzz store.yaml --jobs 1 --neighbours 0 --runs 100 --fail-fast --faults "${@:2}"
    tr -s ' \n' ' ' <out | grep -qF "$1" || fail "does not find '$1': $(<out)"
}
store 'echo {value} >>set; sync set' 'cat set' 'w.lost == 0'
finds 'call-fails: true' disk
expect_exit 0 "$orrery" fuzz store.yaml --plan 1
expect_said 'commit-interval: 5s'
expect_said 'atomic: 512B, lazy-cache: true, keeps: subset'
store 'echo {value} >new{value} && mv new{value} v{value}' 'cat v*; ! find . -name "v*" -size 0 | grep -q . || echo 999999' ''
finds 'write-back: ' machine --set vms.db.guest.commit-interval=1h
