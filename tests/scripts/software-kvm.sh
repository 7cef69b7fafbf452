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
        --set 'expect=[writes.lost == 0, guest.holder == host2, guest.migration.outcome == succeeded,
            guest.migration.pages-compared > 32000]'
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

# A migration that fails without a fault fails the run.
expect_exit 1 "$orrery" run kvm.yaml --cell mode=pre-copy --set "timeline.1.exec.run=exit 1 \$options"
expect_said 'guest.holder == host2'

# loses-writes.c plants bugs in the source's QEMU. The oracle `memory` names a page for each.
write_bug() { # BUG [SETUP]
    cat >bug.yaml <<END
extends: kvm.yaml
vms: {host1..host2: {guest: {services: {restart: {setup: "$install_bugs; ${2:-true}"}}}}}
timeline: [{when: writes.start, delay: 100ms, exec: {vm: host1, run: echo $1 >/run/bug}}]
end: {at-most: 14s}
END
}
run_with_bug() { # STATUS BUG [SETUP]
    write_bug "${@:2}"
    expect_exit "$1" "$orrery" run bug.yaml --cell mode=pre-copy
}
names_lost_page() {
    tr -s ' \n' ' ' <out | grep -qE 'guest lost [0-9]+ pages? on its way from host1 to host2; page [0-9]+: '
}
expect_lost_page() { # BUG [SETUP]
    run_with_bug 5 "$@"
    names_lost_page || fail "$1: the oracle names no page: $(<out)"
}
# Starts the migration at up to 20 instants, for a bug that loses a page only in some migrations.
expect_lost_page_sometimes() { # BUG [SETUP]
    local delay
    write_bug "$@"
    build_images bug.yaml
    for delay in {200..295..5}; do
        "$orrery" run bug.yaml --cell mode=pre-copy --set "timeline.move.delay=${delay}ms" >out 2>&1 || break
    done
    names_lost_page || fail "$1: the oracle names no page: $(<out)"
}
expect_guest_to_name() { # PATTERN
    grep -qE "FAILED +.* is intact +\"$1: expected " out || fail "the guest does not name '$1': $(<out)"
}
install_bugs=$("$root/tests/data/software/install-bugs.sh") || fail 'the planted bugs do not compile'
run_with_bug 0 none
for bug in empty-log last-word last-log last-round; do
    expect_lost_page $bug
done

# The guest also says which kind of page it has lost, if Linux survives the loss.
expect_lost_page zero-page
expect_guest_to_name 'page [0-9]+, written by the processor'
expect_lost_page disk-page
expect_guest_to_name 'page [0-9]+, written by the disk'
expect_lost_page vhost-log
expect_guest_to_name 'a page written by the NIC'

# These two need another start: with a changed kvm.ko, and with the dirty ring, which the template does not use.
expect_lost_page none 'udevadm settle && cd /lib/modules/*/kernel/arch/x86/kvm && python3 -S /omit-flush.py kvm.ko /run/kvm.ko &&
    rmmod kvm_amd kvm && insmod /run/kvm.ko && insmod kvm-amd.ko'
use_ring="sed -i 's|<acpi/>|&<kvm><dirty-ring state=\\\"on\\\" size=\\\"1024\\\"/></kvm>|' /srv/guest/domain.xml"
run_with_bug 0 none "$use_ring"
expect_lost_page_sometimes ring-entry "$use_ring" # The guest often writes to the lost entry's page again.
