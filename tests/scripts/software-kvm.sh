#!/usr/bin/env bash
# The template `kvm` migrates its guest in each mode, and only its weakened setting loses writes with a host.
# software-qemu.sh has a small migration under KVM.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1
expect_exit 0 "$orrery" new kvm
expect_exit 0 python3 "$root/tests/lib/tools/check_kvm_guest.py" "$scratch/kvm-guest.py"
is_long 'an image with libvirt' || exit 0

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
build_images kvm.yaml
for mode in multifd auto-converge post-copy pre-copy; do
    expect_exit 0 "$orrery" run kvm.yaml --strict --cell mode=$mode --record move.orr --record-pages guest \
        --set 'expect=[writes.lost == 0, guest.holder == host2, guest.migration.outcome == succeeded]'
done
expect_exit 0 "$orrery" export move.orr --what page.dirtied --jsonl -
(($(wc -l <out) > 1000)) || fail "the map has only $(wc -l <out) dirty pages"

cat >crash.yaml <<'END'
extends: kvm.yaml
timeline:
  - {when: move.start, delay: 100ms, power: {machine: host1, do: crash}, as: cut}
  - {when: cut.end, delay: 1s, power: {machine: host1, do: power-on}}
END
expect_exit 0 "$orrery" run crash.yaml --cell mode=pre-copy
expect_exit 1 "$orrery" run crash.yaml --cell mode=unsafe-cache
expect_said writes.lost

# No later write repairs a block that the disk has lost, and the values behind it are still found.
cat >hole.yaml <<'END'
extends: kvm.yaml
timeline:
  - {when: guest.migration.step == stop-copy, exec: {vm: host1, run: dd if=/dev/zero of=/dev/sda bs=4096 count=1 oflag=direct}}
END
expect_exit 1 "$orrery" run hole.yaml --cell mode=pre-copy
expect_said 'writes lost 1 of'

# loses-writes.c plants bugs in the source's QEMU, and the guest says which kind of page it has lost.
expect_exit 0 gcc -shared -fPIC -O1 -o loses-writes.so "$root/tests/data/software/loses-writes.c"
cat >planted.yaml <<'END'
extends: kvm.yaml
images:
  host:
    files:
      - {from: kvm-restart.sh, to: /kvm-restart.sh}
      - {from: kvm-client.sh, to: /kvm-client.sh}
      - {from: loses-writes.so, to: /loses-writes.so}
      - {to: /etc/ld.so.preload, text: /loses-writes.so}
END
build_images planted.yaml
run_with_bug() { # STATUS BUG
    printf '%s\n' 'extends: planted.yaml' 'end: {at-most: 14s}' \
        "timeline: [{when: writes.start, delay: 100ms, exec: {vm: host1, run: echo $2 >/run/bug}}]" >bug.yaml
    expect_exit "$1" "$orrery" run bug.yaml --cell mode=pre-copy
}
expect_lost_page() { # BUG PATTERN
    run_with_bug 5 "$1"
    grep -qE "FAILED +.* is intact +\"$2: expected " out || fail "$1: no page is named: $(<out)"
}
run_with_bug 0 none
expect_lost_page zero-page 'page [0-9]+, written by the processor'
expect_lost_page disk-page 'page [0-9]+, written by the disk'
expect_lost_page vhost-log 'a page written by the NIC'
run_with_bug 5 empty-log # Linux crashes before the guest can name a page.
