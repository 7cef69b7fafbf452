# Writes the scenarios of faults in a guest's file system into $scratch, changes to that folder, and builds the image.
# shellcheck shell=bash disable=SC2154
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
end: {after-last: 1s} # The service has to start again.
expect: [$checks kept.value == 1234567, second.status == 0, retried.hits > 50 and retried.hits < 300]
END

check_idle_faults() {
    idle=$(grep -oE 'idle-fault/[a-z0-9]+' calls.json | sort -u | xargs)
    [[ $idle == 'idle-fault/roomy idle-fault/unmet' ]] || fail "the idle faults are: $idle"
}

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
