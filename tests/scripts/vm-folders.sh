#!/usr/bin/env bash
# Tests that scenarios, `orrery boot` and 7-Zip can read the folder of an exported VM, and that
# damage to it is reported.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1

expect_exit 0 "$orrery" run "$root/scenarios/snapshots/tree.yaml" --export lab=lab
before=$(cksum lab/*)
expect_exit 2 "$orrery" run "$root/scenarios/snapshots/tree.yaml" --export lab=lab && expect_said "exists already"
expect_exit 2 "$orrery" run "$root/scenarios/snapshots/undo.yaml" --export web=web && expect_said "has no export"
for file in lab/*vhd; do
    expect_exit 0 "$orrery" vhd check "$file"
done

# Import the VM in place with its saved memory, as a clone on a volume, and as a copied clone.
cat >in.yaml <<'END'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [10GiB], luns: {vms: 1GiB}}}
nodes: {node1..node2: {memory: 1GiB, nics: [lan], disks: [10GiB]}}
clusters: {office: {nodes: node*, volumes: {V: array/vms}}}
vms:
  lab: {node: node1, from: lab}
  test1:
    cluster: office
    from: {folder: lab, identity: new}
    disks: [{place: office/V, as: vhd}, {place: office/V}]
  test2: {node: node2, from: {folder: lab, identity: new}}
timeline:
  - {at: 0s, import: test2}
  - {at: 1s, apply-snapshot: {vm: lab, name: installed}, as: undo}
  - {at: 1s, add-disk: {vm: test1, size: 4MiB}, as: add}
  - {at: 2s, export: test1}
end: {at: 4s}
expect:
  - undo.outcome == succeeded and each(test*.snapshots.count == 3) and each(test*.io.failed == 0)
  - add.outcome == succeeded and lab.ledger.missing == 0 and lab.ledger.damaged == 0
  - sequence: [{record: vm.compared, of: lab}]
END
expect_exit 0 "$orrery" run in.yaml --export test1=again --record in.orr
expect_exit 0 "$orrery" run in.orr
expect_exit 0 "$orrery" vhd compare lab/disk1-1.avhd again/disk1-1.avhd
[[ $(grep ^id: lab/vm.yaml) != "$(grep ^id: again/vm.yaml)" ]] || fail "the clone has the ID of the original"
[[ $(cksum lab/*) == "$before" ]] || fail "the folder was modified"

refused() { # TEXT OPTION...
    expect_exit 2 "$orrery" run in.yaml "${@:2}" && expect_said "$1"
}
damaged() { # TEXT COMMAND...: the command runs in a copy of the folder
    rm -rf bad && cp -r lab bad && (cd bad && "${@:2}")
    refused "$1" --set vms.lab.from=bad
}
refused "the same ID" --set vms.test2.from=lab
refused "but the VM's has" --set 'vms.lab.disks=[1GiB]'
refused "the storage is full" --set 'nodes.node1..node2.disks=[52MiB]'
damaged "disk2-1.avhd" rm disk2-1.avhd
damaged "memory-1.bin" rm memory-1.bin
damaged "snapshots.bin" rm snapshots.bin
damaged "snapshots.bin is damaged" truncate -s 512 snapshots.bin
damaged "the chain of disk 1 is broken" cp ../again/disk1.vhd disk1.vhd
damaged "the chain of disk 1 is broken" truncate -s 8192 disk1-1.avhd
damaged "has format '2'" sed -i 's/^format: 1/format: 2/' vm.yaml
damaged "not a plain file inside" sed -i 's|^- disk1|- ../lab/disk1|' vm.yaml
expect_exit 2 "$orrery" boot bad && expect_said "not a plain file inside"
damaged "cannot set 'console'" sed -i 's|^  guest:$|&\n    console: log.txt|' vm.yaml
damaged "not the folder of an exported VM" rm vm.yaml
expect_exit 2 "$orrery" boot lab && expect_said "not a PC"

# This PC boots from its disk, and runs: mov al, 42; out 0xf4, al
printf '\xb0\x2a\xe6\xf4%506s\x55\xaa' '' >boot.img
cat >pc.yaml <<'END'
nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
vms: {pc: {node: node1, memory: 4MiB, disks: [4MiB], guest: {machine: pc, boot: {disk: boot.img}}}}
timeline: [{at: 1s, snapshot: pc}, {at: 2s, export: pc}]
expect: [pc.exit-value == 42]
END
expect_exit 0 "$orrery" run pc.yaml --export pc=pc
expect_exit 1 "$orrery" boot pc && expect_said "wrote 42"
expect_exit 0 "$orrery" run pc.yaml --set 'vms.pc={node: node1, from: pc}' --set 'timeline.0.snapshot={vm: pc, name: again}'
expect_exit 0 "$orrery" run pc.yaml --set vms.pc.guest.boot.disk=pc/disk1-1.avhd
rm pc/disk1.vhd
expect_exit 2 "$orrery" run pc.yaml --set vms.pc.guest.boot.disk=pc/disk1-1.avhd && expect_said "'disk1.vhd' is missing"
expect_exit 2 "$orrery" boot pc && expect_said "disk1.vhd"

type -P 7z >/dev/null || skip "7z is missing"
for file in lab/*.avhd; do
    rm -rf out7z
    expect_exit 0 7z x -tvhd -oout7z "$file"
    ! grep -iqE 'error|warn|tail' "$scratch/out" || fail "7-Zip complains about $file"
    expect_exit 0 "$orrery" vhd compare "$file" out7z/*
done
