#!/usr/bin/env bash
# The template `qemu` migrates in each mode, and one set of faults tells each of QEMU's known bugs from its control.
# The guest that runs twice is the subject of tutorial-qemu.sh.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" || exit 1
expect_exit 0 "$orrery" new qemu
build_images qemu.yaml

# The guest arrives, and its checker goes on there. The manager fails the run if a page is stale.
expect_exit 0 "$orrery" run qemu.yaml --cell mode=pre-copy --set 'expect=[guest.holder == host2, guest.moves == 1,
    guest.migration.outcome == succeeded, guest.migration.pages-sent > 64, guest.migration.downtime > 0s]'

# The same under KVM, whose log of dirty pages comes from the nested page tables.
sed 's/-accel tcg[^ ]*/-accel kvm/; s/^      image: host$/&\n      kvm: true/' qemu.yaml >kvm.yaml
build_images kvm.yaml
expect_exit 0 "$orrery" run kvm.yaml --cell mode=pre-copy --set 'expect=[guest.holder == host2,
    guest.migration.outcome == succeeded, guest.migration.rounds > 1]'

is_long 'the other modes, and the known bugs in a second image' || exit 0
build_images "$root/scenarios/software/qemu-order.yaml"
expect_exit 0 "$orrery" run qemu.yaml --jobs 1 --set 'expect=[guest.holder == host2, guest.migration.outcome == succeeded]'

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
