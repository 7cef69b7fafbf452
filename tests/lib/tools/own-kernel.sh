# Writes it.yaml, which uses all that Orrery reads from a kernel, into $scratch, and changes to that folder.
# shellcheck shell=bash disable=SC2034,SC2154
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/bin || exit 1
gcc -O1 -D_GNU_SOURCE -static -o root/bin/try "$root/tests/data/software/file_calls.c" 2>/dev/null || skip 'gcc links no static programs'
expect_exit 0 gcc -O1 -static -pthread -o root/bin/preempted "$root/tests/data/software/preempted.c"
cat >it.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [{size: 2GiB, lazy-cache: true, keeps: none}]}}
images: {it: {folder: root, modules: [virtio_net]}}
vms:
  db:
    node: node1
    memory: 192MiB
    disks: [64MiB]
    starts-with-node: true
    guest: {image: it, services: {a: "until [ -e go ]; do sleep 0.1; done; echo >>log; sleep 999"}}
timeline:
  - {at: 4s, exec: {vm: db, run: "echo 1234567 | tee a /b >e; sync; touch go"}}
  - {call: {machine: db, name: write, service: a, object: /data/log}, as: seen, exec: {vm: db, run: "true"}}
  - {at: 5s, as: writes, fault: {machine: db, call-fails: true, calls: write, for: 900ms}}
  - {at: 5s, as: write, exec: {vm: db, run: try append a 4 -5 8 && try append /b 4 -5 8 && try vector a 4 -5 8}}
  - {at: 6s, as: creates, fault: {machine: db, call-fails: true, calls: all, error: ENOSPC, for: 900ms}}
  - {at: 6s, as: create, exec: {vm: db, run: try create new - -28 -1 && try mkdir new - -28 -1 && try rename a new -28 8}}
  - {at: 7s, as: syncs, fault: {machine: db, call-fails: true, calls: sync, times: 1, for: 900ms}}
  - {at: 7s, as: sync, exec: {vm: db, run: try overwrite e 8 8 8 && try sync e - -5 8 && dmesg | grep -q 'I/O error'}}
  - {at: 8s, as: calm, exec: {vm: db, run: preempted}}
  - {at: 9s, as: preemption, fault: {machine: db, preempt: 3ms, for: 1s}}
  - {at: 9s, as: racy, exec: {vm: db, run: preempted}}
  - {at: 11s, exec: {vm: db, run: "echo 1 >synced; sync; echo 2 >>a; echo 3 >>/b"}}
  - {at: 11.5s, fault: {machine: node1, crash: true, for: 1ms}}
end: {at: 12s}
accept: [early-end/db] # The test needs only the files that the power cut has discarded, and no second boot.
expect:
  - seen.status == 0 and write.status == 0 and writes.hits == 3 and create.status == 0 and creates.hits == 3
  - sync.status == 0 and syncs.hits == 1
  - racy.status == 0 and preemption.hits > 20 and racy.value > calm.value
END

expect_kernel_works() { # KERNEL
    echo "{extends: it.yaml, images: {it: {kernel: $1}}}" >own.yaml
    build_images own.yaml
    expect_exit 0 "$orrery" run own.yaml --record own.orr
    hash=$(grep -o 'hash [0-9a-f]*' out)
    ! grep -q 'unread-kernel\|Orrery sees none' out || fail "$1 cannot be read: $(<out)"
    lost=$("$orrery" export own.orr --what guest.unsynced --jsonl - | grep -oE '/(data/(a|synced)|b)\b' | sort -u | xargs)
    [[ $lost == '/b /data/a' ]] || fail "under $1, the unsynced files are: $lost"
}
