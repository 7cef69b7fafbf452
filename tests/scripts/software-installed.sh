#!/usr/bin/env bash
# With `as-installed`, a guest has a plain root and all modules, and systemd alone starts its units. Without, runs have caveats.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/guest-root.sh
. "$root/tests/lib/tools/guest-root.sh"

# ---- the root and the modules ----
echo image | tee root/usr/file root/etc/file >root/etc/untouched
cat >layered.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images: {it: {folder: root}}
vms: {db: {node: node1, memory: 128MiB, disks: [64MiB], guest: {image: it}}}
timeline: [{when: db.ready, as: uses, exec: {vm: db, run: sh /uses /var/lib/it}}]
end: {after-last: 0s, at-most: 1min}
END
build_images layered.yaml
expect_run 0 layered.yaml --set 'expect=[uses.value == 0]'
expect_guest_caveats 'missing-module/rtnl-link-bond overlay-root/layers overlay-root/swap'
expect_run 0 layered.yaml --set 'expect=[uses.value == 2]' --set 'timeline.uses.exec.run=sh /uses /data/it'
expect_guest_caveats missing-module/rtnl-link-bond
# At a shutdown, systemd remounts the root with the options that it has. That adds no layers.
expect_run 0 layered.yaml --set 'timeline.uses.exec.run=mount -t overlay -o remount,upperdir=/var/lib overlay /; ! ip link add b type bond'
expect_guest_caveats missing-module/rtnl-link-bond

cat >plain.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images: {it: {folder: root, as-installed: true}}
vms: {db: {node: node1, memory: 128MiB, disks: [64MiB], guest: {image: it}}}
timeline:
  - {when: db.ready, as: uses, exec: {vm: db, run: sh /uses /var/lib/it}}
  - {when: uses.end, as: edit, exec: {vm: db, run: ': </dev/net/tun && echo own | tee /usr/file /etc/file && sync && mkdir /early && sleep 7 && mkdir /late'}}
  - {when: edit.end, as: cut, fault: {machine: db, reboot: true, for: 100ms}}
  - {when: cut.end and db.ready, as: kept, exec: {vm: db, run: 'grep "^/dev/vda / ext4" /proc/mounts && ls /early && ! ls /late && grep own /usr/file && grep own /etc/file'}}
  - {when: kept.end, as: harm, fault: {machine: db, damage: "/etc/[fu]*", for: 1s}}
  - {when: harm.end, as: resets, exec: {vm: db, run: reboot -f}, outcome: failed}
  - {when: resets.end and db.ready, as: harmed, exec: {vm: db, run: 'grep image /etc/untouched && ! echo own | cmp /etc/file'}}
end: {when: harmed.end, at-most: 1min}
expect: [uses.value == 3, edit.status == 0, kept.status == 0, harmed.status == 0]
END
expect_exit 2 "$orrery" check plain.yaml --set 'vms.db.guest.services={a: {command: [z]}}'
expect_said 'has no containers'
build_images plain.yaml
expect_run 0 plain.yaml
expect_guest_caveats ''

# ---- a loop of restarts does not pass, at whichever moment the run ends ----
cat >loop.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
images: {it: {folder: root}}
vms:
  db:
    node: node1
    memory: 128MiB
    guest:
      image: it
      services: {it: {run: "echo >>/run/n; [ $$(wc -l </run/n) -gt $$LAST ] && sleep 99; sleep 2; exit 1", env: {LAST: 99}}}
END
expect_loop() { # STATUS FAILURES END [ITEM]
    expect_run "$1" loop.yaml --strict --set "vms.db.guest.services.it.env.LAST=$2" --set "end={at: $3}" --set "timeline=[${4-}]" \
        --set "expect=[node1.state == running]"
}
expect_loop 0 3 20s
for end in 12s 13s 14s; do
    expect_loop 4 99 $end
    expect_said 'without any fault'
done
expect_loop 4 99 13s '{at: 1s, fault: {machine: db, stutter: 1us, for: 100ms}}'
expect_said early-end/db
