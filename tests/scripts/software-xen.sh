#!/usr/bin/env bash
# A guest with `xen` refuses what cannot work under Xen. The template `xen` migrates its guest, which names a page that
# a planted bug has lost.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1
expect_exit 0 "$orrery" new xen
expect_exit 0 cmp xen-manager.py "$root/scenarios/templates/xen-manager.py"

expect_refusal() { # WORDS SETTING...
    local settings=("${@:2}")
    expect_exit 2 "$orrery" check xen.yaml "${settings[@]/#/--set=}"
    expect_said "$1"
}
hosts=vms.host1..host2
expect_refusal 'needs at least 256MiB' $hosts.memory=192MiB
expect_refusal "cannot have \`kvm\` too" $hosts.guest.kvm=true
expect_refusal "needs the board \`acpi\`" $hosts.guest.board=hyper-v
expect_refusal 'cloud kernel cannot be a dom0' images.host.kernel=cloud
expect_refusal "without '--'" "$hosts.guest.xen.options=a -- b"
expect_refusal 'true or false' $hosts.guest.xen=xen.gz
with_disk=('nodes.node1..node2.disks=[1GiB]' "$hosts.disks=[64MiB]" 'end={at: 1s}')
for fault in 'preempt: 2ms, for: 1s' 'call-fails: true, error: EIO, for: 1s' 'write-back: journal'; do
    expect_refusal "${fault%%:*}: 'host1' runs Xen" "${with_disk[@]}" "timeline=[{at: 1s, fault: {machine: host1, $fault}}]"
done
expect_refusal "'host1' runs Xen" "${with_disk[@]}" 'timeline=[{call: {machine: host1, name: fsync}, power: {machine: host1, do: crash}}]'

# Without Xen, the same hosts take such a fault.
expect_exit 0 "$orrery" check xen.yaml --set $hosts.guest.xen=false --set 'end={at: 1s}' --set expect=null \
    --set 'timeline=[{at: 1s, fault: {machine: host1, preempt: 2ms, for: 1s}}]'

is_long "the runs of Xen, which need Debian's packages" || exit 0

# All bugs share the start of the hosts, because a command chooses the bug just before the migration.
expect_exit 0 gcc -shared -fPIC -O1 -o loses-writes.so "$root/tests/data/software/xen-loses-writes.c"
sed '/program: xen-checker/a\      - {from: loses-writes.so, to: /loses-writes.so}' xen.yaml >with-library.yaml
cat >planted.yaml <<'END'
extends: with-library.yaml
vary: {bug: [none, empty-log, last-page, last-log]}
vms:
  host1..host2: {guest: {services: {xen: {env: {LD_PRELOAD: /loses-writes.so}}}}}
timeline:
  - {when: move.start, exec: {vm: host1, run: echo $bug >/run/bug}}
END
build_images xen.yaml planted.yaml

expect_exit 0 "$orrery" run planted.yaml --cell bug=none --set 'expect=[guest.holder == host2, guest.migration.outcome == succeeded,
    guest.migration.rounds >= 1, guest.migration.pages-sent > 2048, guest.migration.pages-sent < 4096, guest.migration.downtime > 0s]'
for bug in empty-log last-log last-page; do
    expect_exit 5 "$orrery" run planted.yaml --cell bug=$bug
    grep -qE 'FAILED +.*memory is intact +"page [0-9]+: expected ' out || fail "$bug: no page is named: $(<out)"
done
expect_said 'page 2047: expected'

# A migration that fails leaves the guest at its source. Only a fault excuses that.
sed 's/migrate host2/migrate host3/' xen.yaml >nowhere.yaml
expect_exit 1 "$orrery" run nowhere.yaml
expect_after_move() { # STATUS HOST COMMAND WORDS
    printf '%s\n' 'extends: xen.yaml' "timeline: [{when: move.end, exec: {vm: $2, run: $3; sleep 2}, as: later}]" 'end: {when: later.end}' >later.yaml
    expect_exit "$1" "$orrery" run later.yaml
    expect_said "$4"
}
expect_after_move 5 host1 'xl create -q /guest.cfg' one-holder
expect_after_move 1 host2 'xl destroy guest' 'guest.holders == 1'
cat >cut.yaml <<'END'
extends: xen.yaml
timeline:
  - {when: guest.migration.step == pre-copy, delay: 100ms, fault: {machine: host2, service: xen, kill: true}}
expect: [guest.migration.outcome == failed, guest.holder == host1, move.added-faults == 1]
END
expect_exit 0 "$orrery" run cut.yaml

# The destination has the whole guest, but never gets the permission to start it. The manager resumes it at the source.
cat >handshake.yaml <<'END'
extends: xen.yaml
timeline:
  - {when: guest.migration.step == stop-copy, delay: 150ms, fault: {between: node1, and: node2, partition: true, one-way: true, for: 8s}}
expect: [guest.migration.outcome == failed, guest.holder == host1]
END
expect_exit 0 "$orrery" run handshake.yaml
expect_said 'permission'

# A hypervisor of one's own has to be a Multiboot image, and an image without one says so.
echo 'no hypervisor' >own
printf '\37\213damaged' >own.gz
expect_refusal 'cannot boot Xen: the image has no Multiboot header' "$hosts.guest.xen.from=own"
expect_refusal 'own.gz is empty, damaged or too large' "$hosts.guest.xen.from=own.gz"
expect_refusal 'absent.gz' "$hosts.guest.xen.from=absent.gz"
mkdir -p bare/boot
cat >bare.yaml <<'END'
nodes: {node1: {memory: 4GiB, disks: [1GiB]}}
images: {bare: {folder: bare}}
vms: {host: {node: node1, memory: 384MiB, disks: [64MiB], guest: {image: bare, xen: true}}}
timeline: [{when: host.ready, exec: {vm: host, run: grep -q control_d /proc/xen/capabilities && echo kept >/data/file && sync}, as: look}]
end: {when: look.end, at-most: 20s}
expect: [look.status == 0]
END
"$orrery" image bare.yaml &>built
expect_exit 2 "$orrery" check bare.yaml
expect_said "the image 'bare' has no /boot/xen*.gz"

# Debian's hypervisor serves as one's own. A dom0 with a disk has a caveat, and a pack brings the hypervisor along.
expect_exit 0 "$orrery" debug xen.yaml --at 'when:host2.ready' --vm host2 --copy /boot/xen-4.17-amd64.gz --output xen.gz
sed -i 's/xen: true/xen: {from: xen.gz}/' bare.yaml
expect_exit 0 "$orrery" run bare.yaml
expect_said 'host runs Xen'
expect_exit 4 "$orrery" debug bare.yaml --at when:host.ready --vm host --gdb --process sh </dev/null
expect_said 'does not see the processes'
expect_exit 0 "$orrery" pack bare.yaml -o bare.zip
rm xen.gz
expect_exit 0 "$orrery" unpack bare.zip -o unpacked
expect_exit 0 "$orrery" run unpacked/bare.yaml

defect=$root/scenarios/software/xen-cr2.yaml
build_images "$defect"
expect_exit 5 "$orrery" run "$defect" --cell register=cr2
expect_said 'memory is intact'
