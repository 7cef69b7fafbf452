#!/bin/bash
# Tests VHDX in runs: on volumes and nodes, too large for a VHD, with snapshots and a replica,
# exported, imported into the other format, and as the disk that a PC boots from.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit
vhd() { expect_exit "$1" "$orrery" vhd "${@:2}"; }

expect_exit 0 "$orrery" test "$root/scenarios/volumes/vhdx.yaml"
cases=$root/tests/cluster/replica/cases
sed -E "s/\bvhd\b/vhdx/g; s|^extends: |&$cases/|" "$cases/formats.yaml" >replicas.yaml
expect_exit 0 "$orrery" test replicas.yaml

cat >export.yaml <<'YAML'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
vms:
  db:
    node: node1
    memory: 16MiB
    disks: [{size: 64MiB, as: vhdx}]
    guest: {ledgers: [{batch: 4, every: 100ms, records: 200}]}
timeline:
  - {at: 1s, snapshot: db}
  - {at: 2s, export: db, as: out}
end: {at: 5s}
YAML
expect_exit 0 "$orrery" run export.yaml --export out=db
vhd 0 check db/disk1-1.avhdx
expect_exit 0 "$PYTHON" "$root/tests/lib/tools/foreign-vhdx.py" read db/disk1-1.avhdx second.img
vhd 0 compare db/disk1-1.avhdx second.img
! has_program qemu-img || expect_exit 0 qemu-img check db/disk1.vhdx

cat >import.yaml <<'YAML'
nodes: {node1: {memory: 1GiB, disks: [4GiB]}}
vms:
  db: {node: node1, from: db, disks: [{size: 64MiB, as: vhd}], guest: {ledgers: []}}
timeline:
  - {at: 1s, export: db, as: out}
end: {at: 5s}
YAML
expect_exit 0 "$orrery" run import.yaml --export out=again
vhd 0 compare again/disk1.vhd db/disk1.vhdx
vhd 0 compare again/disk1-1.avhd db/disk1-1.avhdx

# The boot sector exits with a value that it reads from the disk.
"$PYTHON" "$root/tests/lib/tools/foreign-vhds.py"
vhd 0 convert disk.img boot.vhdx --block-size 1MiB
vhd 0 create boot.avhdx --parent boot.vhdx
cat >pc.yaml <<'YAML'
nodes: {node1: {memory: 1GiB, disks: [1GiB]}}
vms: {pc: {node: node1, memory: 4MiB, disks: [4MiB], guest: {machine: pc, boot: {disk: boot.avhdx}}}}
end: {at: 1s}
expect: [pc.exit-value == 108]
YAML
expect_exit 0 "$orrery" run pc.yaml
"$orrery" boot --disk disk.img >/dev/null 2>&1 </dev/null
expect_exit $? "$orrery" boot --disk boot.avhdx

# A file of a volume has a largest size, which the messages name.
cat >huge.yaml <<'END'
networks: {lan: 10Gbit/s}
sans: {array: {portals: [lan], disks: [64TiB], luns: {big: 40TiB}}}
nodes: {n1: {memory: 1GiB, nics: [lan]}}
clusters: {c: {nodes: n1, volumes: {V: array/big}}}
vms: {archive: {cluster: c, memory: 1MiB, disks: [{size: 16TiB, place: c/V, as: fixed-vhdx}]}}
end: {at: 1ms}
END
expect_exit 2 "$orrery" run huge.yaml
expect_said 'huge.yaml:5:'
expect_said 'a file on a volume or share must be smaller than 16TiB'
