#!/usr/bin/env bash
# The template `qemu` migrates in each mode, and one set of faults tells each of QEMU's known bugs from its control.
# The guest that runs twice is the subject of tutorial-qemu.sh.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1
expect_exit 0 "$orrery" new qemu
for memory in 64MiB 96MiB; do
    expect_exit 2 "$orrery" check qemu.yaml --cell mode=pre-copy --set vms.host1..host2.memory=$memory
    expect_said "a guest with \`kvm\` needs at least 128MiB"
done
build_images qemu.yaml

# Under KVM the guest arrives, and its checker goes on there. The manager fails the run if a page is stale.
expect_exit 0 "$orrery" run qemu.yaml --cell mode=pre-copy --set 'expect=[guest.holder == host2, guest.moves == 1,
    guest.migration.outcome == succeeded, guest.migration.rounds > 1, guest.migration.pages-sent > 64, guest.migration.downtime > 0s]'

# Another hypervisor reports its own migration, and loses writes without its final round.
own=$root/scenarios/software/own-hypervisor.yaml
build_images "$own"
expect_exit 0 "$orrery" run "$own" --cell final=true --set 'expect=[guest.holder == host2, guest.migration.pages-sent == 17]'
expect_exit 5 "$orrery" run "$own" --cell final=false
expect_said 'memory is intact'

is_long 'the other modes, and the known bugs in a second image' || exit 0
build_images "$root/scenarios/software/qemu-order.yaml"
expect_exit 0 "$orrery" run qemu.yaml --jobs 1 --set 'expect=[guest.holder == host2, guest.migration.outcome == succeeded]'

# A QEMU that exits has lost the guest, unless its service or its host ends with it.
during_pre_copy() { # STATUS ACTION
    printf '%s\n' 'extends: qemu.yaml' "timeline: [{when: guest.migration.step == pre-copy, delay: 50ms, $2}]" 'end: {then: 1s}' >ends.yaml
    expect_exit "$1" "$orrery" run ends.yaml --cell mode=pre-copy
}
during_pre_copy 5 'exec: {vm: host1, run: pidof qemu-system-x86_64 | xargs kill}'
expect_said 'QEMU does not exit while it has the guest'
during_pre_copy 0 'fault: {machine: host1, service: qemu, kill: true, for: 100ms}'
during_pre_copy 0 'fault: {connection: {from: host1, to: host2, port: 4444}, tcp-reset: true, for: 1ms}'

# The template also works with TCG, and with two processors in each host and in its guest.
sed 's/-accel kvm/-accel tcg,tb-size=8/; /^      kvm: true/d' qemu.yaml >tcg.yaml
sed 's/-accel kvm/& -smp 2/; s/^    memory: 256MiB/&\n    vcpus: 2/' qemu.yaml >two.yaml
build_images tcg.yaml two.yaml
for file in tcg.yaml two.yaml; do
    expect_exit 0 "$orrery" run $file --cell mode=pre-copy --set 'expect=[guest.holder == host2, guest.migration.rounds > 1]'
done

# Reads a timeline. The bug must fail with the words, and the control must pass with the guest on the host.
compare() { # NAME BUG CONTROL WORDS HOST
    { echo "extends: $root/scenarios/software/qemu-$1.yaml" && echo timeline: && cat; } >"$1.yaml"
    expect_exit 5 "$orrery" run "$1.yaml" --cell "$2"
    tr -s ' \n' ' ' <out | grep -qF "$4" || fail "$1: $(<out)"
    expect_exit 0 "$orrery" run "$1.yaml" --cell "$3" --set "expect=[guest.holder == $5]"
}

compare order qemu=bookworm qemu=backports "for a multifd channel' was false" host2 <<'END'
  - {when: move.start, fault: {link: node2/lan, loss: 100%, frames: "tcp dst port 4444 and tcp[tcpflags] == tcp-ack", nth: 1}}
END
compare postcopy qemu=bookworm qemu=backports 'the source hangs in postcopy-recover' host2 <<'END'
  - {when: guest.moves == 1, fault: {link: node2/lan, loss: 100%, frames: tcp port 4444}}
  - {when: guest.moves == 1, fault: {link: node2/lan, loss: 100%, frames: "tcp src port 4445 and tcp[tcpflags] & tcp-push != 0"}}
END
compare neither completion=unconfirmed completion=confirmed "says 'completed'' was false" host1 <<'END'
  - {when: guest.migration.step == stop-copy, delay: 70ms, power: {machine: host2, do: crash}, as: cut}
  - {when: cut.end, delay: 1s, power: {machine: host2, do: power-on}}
END
