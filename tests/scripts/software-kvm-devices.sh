#!/usr/bin/env bash
# The guest of the template `kvm` names the register or the clock of a device that the destination's QEMU has lost.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/kvm-template.sh
. "$root/tests/lib/tools/kvm-template.sh"

expect_exit 0 gcc -shared -fPIC -O1 -s -o loses.so "$root/tests/data/software/loses-device-state.c"
install="echo $(gzip -9n <loses.so | base64 -w 0) | base64 -d | gunzip >/loses.so; echo /loses.so >>/etc/ld.so.preload"

expect_loss() { # 'SECTION OFFSET BYTES' PATTERN
    cat >bug.yaml <<END
extends: kvm.yaml
timeline: [{when: writes.start, exec: {vm: host2, run: "echo $1 >/run/lost-field; $install"}}]
END
    expect_exit 1 "$orrery" run bug.yaml --cell mode=pre-copy
    tr -s ' \n' ' ' <out | grep -qE "$2" || fail "$1: the report does not name the loss: $(<out)"
}

expect_loss 'serial 3 1' 'offset 0x1 in the ports of serial at 0x3f8 changed from 0x5 to 0x0'
expect_loss 'hpet 0 8' 'offset 0x10 in the memory of HPET .* changed from 0x[13] to 0x0'
expect_loss 'mc146818rtc 112 1' 'register 0x70 of rtc.* changed from 0x70 to 0x0'
expect_loss 'timer 16 8' "the guest's HPET has moved by "
expect_loss 'mc146818rtc 205 8' 'register 0x32 of rtc.* changed from 0x20 to 0x19' # The year is 1970.
