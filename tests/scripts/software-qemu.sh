#!/usr/bin/env bash
# The template `qemu` migrates in each mode, and both the oracle `memory` and the guest name a page that a planted bug has lost.
# One set of faults tells each of QEMU's known bugs from its control.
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
expect_exit 2 "$orrery" check qemu.yaml --cell mode=pre-copy --set 'vms.host1..host2.guest.cpu-without=[adx]'
expect_said 'ADX cannot be switched off'
build_images qemu.yaml

# Under KVM the guest arrives, and its checker goes on there. The manager fails the run if a page is stale.
expect_exit 0 "$orrery" run qemu.yaml --cell mode=pre-copy --strict --set 'expect=[guest.holder == host2, guest.moves == 1,
    guest.migration.outcome == succeeded, guest.migration.rounds > 1, guest.migration.pages-sent > 64, guest.migration.downtime > 0s,
    guest.migration.pages-compared > 1000]'

# loses-writes.c plants all bugs but one in QEMU, and omit-flush.py plants `no-flush` in KVM.
expect_exit 0 gcc -shared -fPIC -O1 -o loses-writes.so "$root/tests/data/software/loses-writes.c"
cp "$root/tests/data/software/omit-flush.py" .
cat >planted.yaml <<'END'
extends: qemu.yaml
vary: {bug: [none, empty-log, no-flush, last-word, zero-page, last-log, last-round, ring-entry, late-bit, late-page]}
images:
  host:
    files:
      - {from: qemu-manager.py, to: /qemu-manager.py}
      - {program: checker, to: /checker}
      - {from: loses-writes.so, to: /loses-writes.so}
      - {from: omit-flush.py, to: /omit-flush.py}
vms:
  host1..host2:
    guest:
      services:
        qemu:
          env: {LD_PRELOAD: /loses-writes.so}
          setup: |
            echo $bug >/run/bug
            [ $bug = no-flush ] || exit 0
            cd /lib/modules/*/kernel/arch/x86/kvm && python3 -S /omit-flush.py kvm.ko /run/kvm.ko &&
                rmmod kvm_amd kvm && insmod /run/kvm.ko && insmod kvm-amd.ko
END
build_images planted.yaml
expect_oracle_to_name_page() { # FILE CELL SEED
    expect_exit 5 "$orrery" run "$1" --cell "$2" --seed "$3"
    tr -s ' \n' ' ' <out | grep -qE 'guest lost [0-9]+ pages? on its way from host1 to host2; page [0-9]+: ' ||
        fail "$*: the oracle names no page: $(<out)"
}
expect_lost_page() { # FILE BUG SEED
    expect_oracle_to_name_page "$1" "mode=pre-copy,bug=$2" "$3"
    grep -qE 'FAILED +.*memory is intact +"page [0-9]+: expected ' out || fail "$*: no page is named: $(<out)"
}
expect_lost_page planted.yaml empty-log 1
expect_lost_page planted.yaml zero-page 1

# Another hypervisor reports its own migration, and loses writes without its final round.
own=$root/scenarios/software/own-hypervisor.yaml
build_images "$own"
expect_exit 0 "$orrery" run "$own" --cell final=true --set 'expect=[guest.holder == host2, guest.migration.pages-sent == 17,
    guest.migration.pages-compared == 17]'
expect_exit 5 "$orrery" run "$own" --cell final=false
expect_said 'memory is intact'
expect_said 'guest lost 1 page'

is_long 'the other planted bugs and modes, and the known bugs in a second image' || exit 0
sed 's/-accel kvm/&,dirty-ring-size=1024/' qemu.yaml >qemu-ring.yaml
sed 's/^extends: qemu/&-ring/' planted.yaml >ring.yaml
for seed in 1 2 3; do
    for bug in empty-log no-flush last-word zero-page last-log last-round; do
        expect_lost_page planted.yaml $bug $seed
    done
    expect_lost_page ring.yaml ring-entry $seed
    for file in planted.yaml ring.yaml; do
        expect_exit 0 "$orrery" run $file --cell mode=pre-copy,bug=none --seed $seed --set 'expect=[guest.holder == host2]'
    done
done

# Post-copy is compared at the switch, and then page by page.
for bug in late-bit late-page; do
    expect_oracle_to_name_page planted.yaml mode=post-copy,bug=$bug 1
done

# The guest of earlier templates also notices the empty log.
sed 's/mixed=1 pages=64/pages=64 pause=20/' qemu.yaml >qemu-plain.yaml
sed 's/^extends: qemu/&-plain/' planted.yaml >plain.yaml
expect_lost_page plain.yaml empty-log 1

# A check that succeeds shows that an observed guest works only if its QEMU passes on output of it.
{
    sed -n '/^networks:/,/^resources:/p' qemu.yaml | sed 's/{guest: {}}/{guest: {domain: guest, survives: 1s}}/'
    cat <<'END'
vary: {console: [stdio, "null"]}
vms:
  host1:
    node: node1
    memory: 256MiB
    guest:
      image: host
      kvm: true
      healthy: exit 0
      services:
        qemu:
          run: >
            exec qemu-system-x86_64 -name guest -accel kvm -nodefaults -display none -m 4104k
            -kernel /checker -append "mixed=1 pages=64" -serial $console
end: {at: 3s}
END
} >output.yaml
expect_exit 0 "$orrery" run output.yaml --cell console=stdio --strict
expect_exit 4 "$orrery" run output.yaml --cell console=null --strict
expect_said 'no output of it'

# The manager fails a guest whose number does not rise. Here it reads only the first digit, which is 1 from sweep 10 to 19.
sed 's/COUNTER: .*/COUNTER: sweep ([0-9])/; s/{when: each(host\*.ready),/& delay: 2s,/' qemu.yaml >counter.yaml
expect_exit 5 "$orrery" run counter.yaml --cell mode=pre-copy
expect_said '1 at the source, then 1'

build_images "$root/scenarios/software/qemu-order.yaml"
expect_exit 0 "$orrery" run qemu.yaml --jobs 1 \
    --set 'expect=[guest.holder == host2, guest.migration.outcome == succeeded, guest.migration.pages-compared > 64]'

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

# Under TCG no page is compared, which is a caveat if the hosts have KVM.
sed 's/-accel kvm/-accel tcg,tb-size=8/' qemu.yaml >unused-kvm.yaml
expect_exit 4 "$orrery" run unused-kvm.yaml --cell mode=pre-copy --strict
expect_said uncompared-pages/guest

# A guest moves there and back: in each mode, between two versions, between unlike hosts, and paused.
examples=$root/scenarios/software
build_images "$examples"/qemu-{return,versions,unlike,paused}.yaml
expect_exit 0 "$orrery" run "$examples/qemu-return.yaml" --jobs 1 --set 'expect=[guest.moves == 2]'
expect_exit 0 "$orrery" run "$examples/qemu-versions.yaml" --cell machine=pc-i440fx-7.2
expect_exit 1 "$orrery" run "$examples/qemu-versions.yaml" --cell machine=pc
expect_exit 0 "$orrery" run "$examples/qemu-unlike.yaml" --cell model=common
expect_exit 1 "$orrery" run "$examples/qemu-unlike.yaml" --cell model=whole
expect_said unfit
expect_exit 5 "$orrery" run "$examples/qemu-paused.yaml" --cell qemu=bookworm
expect_said 'deactivates a disk only once'
expect_exit 0 "$orrery" run "$examples/qemu-paused.yaml" --cell qemu=backports \
    --set 'expect=[guest.holder == host2, guest.migration.outcome == succeeded]'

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
