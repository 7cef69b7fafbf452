#!/usr/bin/env bash
# The oracle `survival`, and the identity of each VM, under Debian's Linux.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/bin || exit 1
cat >root/bin/say <<'END'
#!/bin/sh
for word; do
    case $word in
    holds | releases) orrery-report "{\"$word\": \"guest\", \"service\": \"qemu\"}" ;;
    a2) orrery-report '{"migration": "guest", "to": "a2", "memory": 4096}' ;;
    succeeded | failed) orrery-report "{\"migration\": \"guest\", \"outcome\": \"$word\"}" ;;
    *) orrery-report "{\"migration\": \"guest\", \"step\": \"$word\"}" ;;
    esac
done
END
# Prints a part of the UUID as a number, if Linux's copies of it agree with the table.
cat >root/bin/identity <<'END'
#!/bin/sh -e
read -r uuid </sys/class/dmi/id/product_uuid
grep -qx $uuid /sys/class/dmi/id/product_serial
strings /sys/firmware/dmi/tables/DMI | grep -qx $uuid
echo $((0x${uuid%%-*}))
END
chmod +x root/bin/*
cat >world.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
images: {small: {folder: root}}
vms:
  a1..a2:
    node: node1..node2
    memory: 96MiB
    nics: [lan]
    guest: {image: small, services: {qemu: {run: exec sleep 1000}, other: {run: exec sleep 1000}}}
end: {at: 9s}
END
build_images world.yaml

cat >identity.yaml <<'END'
extends: world.yaml
timeline:
  - {at: 2s, exec: {vm: a1, run: identity}, as: first}
  - {at: 2s, exec: {vm: a2, run: identity}, as: second}
  - {at: 3s, power: {machine: a1, do: crash}}
  - {at: 4s, power: {machine: a1, do: power-on}}
  - {at: 7s, exec: {vm: a1, run: identity}, as: again}
expect: [first.value != second.value, first.value == again.value]
END
expect_exit 0 "$orrery" run identity.yaml

# Prints the item for a step, which is a time in seconds, a machine and what happens there.
item() { # SECONDS MACHINE WORD...
    case $3 in
    dies) echo "  - {at: $1s, power: {machine: $2, do: crash}}" ;;
    kill) echo "  - {at: $1s, fault: {machine: $2, service: $4, kill: true, for: 1ms}}" ;;
    cut) echo "  - {at: $1s, fault: {link: $2/lan, down: true, for: $4s}}" ;;
    *) echo "  - {at: $1s, exec: {vm: $2, run: say ${*:3}}}" ;;
    esac
}

while IFS='|' read -r status steps words expectation; do
    printf '%s\n' 'extends: world.yaml' 'resources: {guest: {survives: 2s}}' "expect: [$expectation]" timeline: >it.yaml
    tr , '\n' <<<"1 a1 holds, $steps" | while read -ra step; do item "${step[@]}"; done >>it.yaml
    "$orrery" run it.yaml >out 2>&1
    { [[ $? == "$status" ]] && tr -s ' \n' ' ' <out | grep -qF "$words"; } || fail "$steps: $(<out)"
done <<'END'
0|2 a1 releases, 3.9 a2 holds|
5|2 a1 releases, 4.1 a2 holds|although a1 did not die
4|8 a1 releases|was not up
0|2 node1 dies||guest.holders == 0
0|2 a1 releases, 3 a1 dies||guest.holders == 0
5|2 a1 releases, 5 a1 dies|although a1 did not die
0|2 a1 kill qemu||guest.holders == 0
5|2 a1 releases, 3 a1 kill other|although a1 did not die
5|2 a1 kill qemu, 3 a2 holds releases|although a2 did not die
0|2 a1 releases, 3 node2 cut 3, 7 a1 holds|
5|2 a1 releases, 5 node2 cut 9|although a1 did not die
4|2 a1 releases, 3 a2 dies|a machine was down
5|2 a1 a2 releases, 3 node2 dies|although a1 did not die
0|2 a1 a2 releases post-copy, 3 a2 dies||guest.holders == 0
5|2 a1 a2 releases post-copy, 2.5 a2 holds, 3 a1 recover failed|stalled in post-copy
0|2 a1 a2 releases post-copy, 2.5 a2 holds, 3 a1 recover, 4 a1 post-copy succeeded|
END
