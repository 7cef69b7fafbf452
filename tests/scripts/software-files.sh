#!/usr/bin/env bash
# System calls that fail in a guest, the choice of what a power cut keeps, and plans with both.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/bin || exit 1
gcc -O1 -D_GNU_SOURCE -static -o root/bin/try "$root/tests/data/software/file_calls.c" 2>/dev/null || skip 'gcc links no static programs'
cat >world.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [{size: 2GiB, lazy-cache: true, keeps: none}]}}
images: {toy: {folder: root}}
vms:
  db: {node: node1, memory: 128MiB, disks: [300MiB], starts-with-node: true, guest: {image: toy, services: {idle: sleep 9999}}}
end: {after-last: 1ms, at-most: 2min}
END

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

# ---- failing calls: each row has the keys of a fault, its hits, and a command that has to succeed ----

items='' checks='' n=1
while IFS='|' read -r keys hits command; do
    n=$((n + 1))
    items+="{at: ${n}s, as: f$n, fault: {machine: db, call-fails: true, $keys, for: 900ms}}, {at: ${n}s, as: c$n, exec: {vm: db, run: 'set -e; $command'}}, "
    checks+="c$n.status == 0, f$n.hits == $hits, "
done <<'END'
calls: all, service: idle|0|for f in a b c d e /root.log /tmp/t; do echo 1234567 >$$f; done; touch empty; sync
calls: write|5|try append a 4 -5 8; try overwrite a 4 -5 8; try vector a 4 -5 8; try truncate a 0 -5 8; try append /root.log 4 -5 8; try append /tmp/t 4 4 12
calls: write, times: 1, files: "*/b"|1|try overwrite a 4 4 8; try overwrite b 4 -5 8; try overwrite b 4 4 8
calls: all, error: ENOSPC|2|try append a 4 -28 8; try allocate a 9999 -28 8; try overwrite a 8 8 8; try truncate a 8 0 8; try sync a - 0 8
calls: write, error: short-write|7|try append a 8 -28 8; try append empty 9 -28 0; try append a 9 4 12; try append a 5 -28 12; try append b 9000 4088 4096; try vector c 3 3 11; try vector d 41 28 36
calls: create, error: ENOSPC|3|try create new - -28 -1; try mkdir new - -28 -1; try create /new.log - -28 -1; try create a - 0 12; try mkdir a - -17 12; try create /tmp/new - 0 0
calls: rename, error: ENOSPC|1|try rename a new -28 12; try rename none new -2 -1; try rename c d 0 -1
calls: rename|1|try rename a d -5 12; sync
calls: sync, times: 2|2|try sync a - -5 12; try overwrite e 8 8 8; try sync e - -5 8; try sync e - 0 8; sync
END
cat >calls.yaml <<END
extends: world.yaml
timeline: [$items
  {at: 12s, fault: {machine: db, reboot: true, for: 1ms}},
  {at: 14s, exec: {vm: db, run: cat e}, as: kept},
  {call: {machine: db, name: write, object: /data/d, from: 15s}, nth: 2, fault: {machine: db, call-fails: true, for: 1us}},
  {at: 15s, exec: {vm: db, run: try append d 1 1 12 && try append d 1 -5 12 && try append d 1 1 13}, as: second},
  {at: 16s, fault: {machine: db, call-fails: true, calls: write, for: 50ms}, as: retried},
  {at: 16s, exec: {vm: db, run: "until echo; do :; done >>d 2>&-"}},
  {at: 17s, fault: {machine: db, call-fails: true, calls: rename, for: 1s}, as: unmet},
  {at: 17s, fault: {machine: db, disk-full: true, for: 1s}, as: roomy},
  {at: 19s, fault: {machine: db, disk-full: true, for: 1s}, as: full},
  {at: 19.5s, exec: {vm: db, run: "! head -c 999999 /dev/zero >>d"}},
  {at: 21s, fault: {machine: db, kill: true, for: 1ms}}]
expect: [$checks kept.value == 1234567, second.status == 0, retried.hits > 50 and retried.hits < 300]
END
build_images calls.yaml
for translator in on off; do
    ORRERY_TRANSLATOR=$translator expect_exit 0 "$orrery" run calls.yaml --record $translator.orr --json calls.json
done
cmp -s on.orr off.orr || fail 'the translator changes the run'
check_idle_faults() {
    idle=$(grep -oE 'idle-fault/[a-z0-9]+' calls.json | sort -u | xargs)
    [[ $idle == 'idle-fault/roomy idle-fault/unmet' ]] || fail "the idle faults are: $idle"
}
check_idle_faults

# A sync fails by a write of its own file, while another service and the journal write on another processor.
cat >neighbours.yaml <<'END'
extends: world.yaml
vms:
  db:
    vcpus: 2
    guest:
      services:
        a: 'while sleep 0.005; do echo x >>a.log; sync a.log 2>&- || echo >>/run/a; done'
        b: 'while :; do echo x >>b.log; sync b.log || echo >>/run/b; done'
timeline:
  - {when: db.ready, delay: 30ms, as: f, fault: {machine: db, call-fails: true, calls: sync, service: a, for: 400ms}}
  - {when: f.end, delay: 50ms, as: own, exec: {vm: db, run: wc -l </run/a}}
  - {when: own.end, as: other, exec: {vm: db, run: test ! -e /run/b}}
expect: [f.hits >= 4, own.value == f.hits, other.status == 0]
END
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

# ---- what a power cut keeps of two new files, and of four overwritten pages far into an old one ----

cat >root/bin/change <<'END'
head -c 400000 /dev/zero >old && echo 1 >log && sync && echo 22 >>log
echo 1 >new.a && echo 1 >"new' b"
for page in 1 2 70 90; do yes | dd of=old bs=4096 seek=$page count=1 iflag=fullblock conv=notrunc status=none; done
END
keeps() { # KEYS CONDITION
    cat >cut.yaml <<END
extends: world.yaml
timeline:
  - {at: 2s, exec: {vm: db, run: sh /bin/change && mkdir late}}
  - {call: {machine: db, name: mkdir, object: /data/late}, fault: {machine: db, for: 30ms, $1}, as: back}
  - {when: back.end, fault: {machine: node1, crash: true, for: 1ms}}
  - {at: 5s, exec: {vm: db, run: "ls | grep -E 'new|late' | wc -l"}, as: names}
  - {at: 5s, exec: {vm: db, run: cat new* | wc -l}, as: whole}
  - {at: 5s, exec: {vm: db, run: expr \$\$(wc -l <old) / 256 || true}, as: sectors}
  - {at: 5s, exec: {vm: db, run: tr -d '12\\n' <log | wc -c}, as: zeros}
expect: [$2]
END
    expect_exit 0 "$orrery" run cut.yaml
    ! grep -q idle-fault out || fail "$1 has met nothing"
}
check_cuts() {
    keeps 'clock-offset: 1ms' 'names.value == 0, sectors.value == 0'
    keeps 'write-back: journal' 'names.value == 2, whole.value == 0, sectors.value == 0'
    keeps 'write-back: files, files: "*/new*"' 'whole.value == 2, sectors.value == 0'
    keeps 'write-back: some-files, files: "*/new*"' 'names.value == 2, whole.value == 1'
    keeps 'write-back: some-pages, files: /data/old' 'sectors.value == 8 or sectors.value == 16 or sectors.value == 24'
    keeps 'write-back: some-sectors' 'sectors.value > 0, sectors.value < 32, whole.value == 0'
}
build_images world.yaml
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

is_long 'XFS, and two processors' || exit 0
expect_exit 0 "$orrery" run calls.yaml --set vms.db.vcpus=2
sed -i 's/image: toy/&, file-system: xfs/' world.yaml
build_images world.yaml
expect_exit 0 "$orrery" run calls.yaml --json calls.json
check_idle_faults
expect_exit 0 "$orrery" run neighbours.yaml
check_cuts
