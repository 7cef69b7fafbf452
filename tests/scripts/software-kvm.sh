#!/usr/bin/env bash
# The template `kvm` migrates its guest under libvirt, and the guest loses no page and no write.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/kvm-template.sh
. "$root/tests/lib/tools/kvm-template.sh"

expect_exit 0 python3 "$root/tests/lib/tools/check_kvm_guest.py" "$scratch/kvm-guest.py"
expect_exit 0 python3 "$root/tests/lib/tools/check_kvm_monitor.py" "$scratch/kvm-monitor.py"
expect_migration pre-copy
grep -qE '^oracle memory +held +[1-9]' out || fail "the oracle does not count its comparisons: $(<out)"
expect_said "KVM's own MSRs"
