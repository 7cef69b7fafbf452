#!/usr/bin/env bash
# The template `qemu` migrates in each mode, under TCG and with two processors. Its checks notice a guest that is silent or gone.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/qemu-template.sh
. "$root/tests/lib/tools/qemu-template.sh"
expect_exit 0 "$orrery" run qemu.yaml --jobs 1
use_one_move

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
expect_exit 1 "$orrery" run output.yaml --cell console=stdio --set 'expect=[guest.holders == 0]'
expect_said '| sweep 5'

# The manager fails a guest whose number does not rise. Here it reads only the first digit, which is 1 from sweep 10 to 19.
sed 's/COUNTER: .*/COUNTER: sweep ([0-9])/; s/{when: each(host\*.ready),/& delay: 2s,/' qemu.yaml >counter.yaml
expect_exit 5 "$orrery" run counter.yaml --cell mode=pre-copy
expect_said '1 at the source, then 1'

expect_exit 0 "$orrery" run qemu.yaml --jobs 1 \
    --set 'expect=[guest.holder == host2, guest.migration.outcome == succeeded, guest.migration.pages-compared > 64]'

# A QEMU that exits has lost the guest, unless its service or its host ends with it.
during_pre_copy() { # STATUS ACTION OPTION...
    printf '%s\n' 'extends: qemu.yaml' "timeline: [{when: guest.migration.step == pre-copy, delay: 50ms, $2}]" 'end: {then: 1s}' >ends.yaml
    expect_exit "$1" "$orrery" run ends.yaml --cell mode=pre-copy "${@:3}"
}
during_pre_copy 5 'exec: {vm: host1, run: pidof qemu-system-x86_64 | xargs kill}'
expect_said 'QEMU does not exit while it has the guest'
during_pre_copy 0 'fault: {machine: host1, service: qemu, kill: true, for: 100ms}' --set 'expect=[guest.holders == 0]'
during_pre_copy 0 'fault: {connection: {from: host1, to: host2, port: 4444}, tcp-reset: true, for: 1ms}'

# The template also works with TCG, and with two processors in each host and in its guest.
sed 's/-accel kvm/-accel tcg,tb-size=8/; /^      kvm: true/d' qemu.yaml >tcg.yaml
sed 's/-accel kvm/& -smp 2/; s/^    memory: 256MiB/&\n    vcpus: 2/' qemu.yaml >two.yaml
build_images tcg.yaml two.yaml
for file in tcg.yaml two.yaml; do
    expect_exit 0 "$orrery" run $file --cell mode=pre-copy --set 'expect=[guest.holder == host2, guest.migration.rounds > 1]'
done

# The device `vmgenid` changes a page on purpose. The simple checker leaves that page alone.
sed 's/-m 4104k/-m 16M -device vmgenid/; s/mixed=1 pages=64/pages=64 pause=20/' qemu.yaml >vmgenid.yaml
expect_exit 0 "$orrery" run vmgenid.yaml --cell mode=pre-copy --set 'expect=[guest.migration.pages-compared > 4000]'

# Under TCG no page is compared, which is a caveat if the hosts have KVM.
sed 's/-accel kvm/-accel tcg,tb-size=8/' qemu.yaml >unused-kvm.yaml
expect_exit 4 "$orrery" run unused-kvm.yaml --cell mode=pre-copy --strict
expect_said uncompared-pages/guest
