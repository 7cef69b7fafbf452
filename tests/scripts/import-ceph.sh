#!/usr/bin/env bash
# Tests that `orrery import` reads the Ceph of a Proxmox VE cluster, and passes on none of its secrets.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1
cp "$root"/tests/data/import/ceph/* .

import() { # STATUS FILE...
    expect_exit "$1" "$orrery" import pve "${@:2}" -o site.yaml
    ! grep -l 'SECRET\|203\.0\.113\|keyring' out site*.yaml || fail 'a secret or an address has got out'
}
has() { # TEXT...
    local text
    for text in "$@"; do
        grep -qF -- "$text" site-imported.yaml || fail "the scenario lacks: $text"
    done
}
edited() { # STATUS FILE SED-SCRIPT
    sed "$3" "$2" >edited.json
    import "$1" edited.json
}

for i in 1 2 3 4 5; do
    mkdir -p pve/nodes/pve0$i/qemu-server
    printf 'name: vm%s\nmemory: 256\nscsi0: fast:vm-10%s-disk-0,size=8G\n' $i $i >pve/nodes/pve0$i/qemu-server/10$i.conf
done
printf 'rbd: fast\n\tpool ceph-vm\n' >pve/storage.cfg

import 0
has 'monitors: [pve01, pve02, pve03]' 'mirror: 3, min-size: 2' 'default size 3' 'equal OSDs'
cp ceph.conf pve
import 0 osds.json pools.json config.json
has 'monitors: [pve01, pve03, pve05]' '{size: 2981GiB, model: nvme}' pve05/disk4
! grep -q 'default size\|equal OSDs\|default times\|NFS' site-imported.yaml || fail 'what the files say is guessed'

edited 0 pools.json 's/"size": 3, "min_size": 2/"size": 2, "min_size": 1/'
has 'mirror: 2, min-size: 1'
expect_exit 0 "$orrery" validate site.yaml --only storage.pool
tr -s ' \n' ' ' <out | grep -q 'pveceph pool set ceph-vm --size 3' || fail 'the command does not name the pool'
# No run shows what a dead host does to a pool that cannot be simulated, so an assessment never passes it.
edited 0 pools.json 's/"size": 3, "min_size": 2/"size": 1, "min_size": 1/'
"$orrery" assess site.yaml --quick --json - 2>/dev/null | "$PYTHON" -c 'import json, sys
sys.exit(not any("the pool has one copy" in each for each in json.load(sys.stdin)["doubts"]))' || fail 'one copy is passed over'
edited 0 pools.json 's/"replicated"/"erasure"/'
has 'its type is rbd'
edited 0 pools.json 's/"replicated"/3/'
has 'its type is rbd'
echo '[]' | tee empty.json >empty-too.json
import 0 empty.json empty-too.json config.json
: >empty.json
import 2 empty.json
expect_said 'empty.json:1: it is empty'

# The disks share the pool's data: 30 GiB in three copies are a quarter of five disks of 8 GiB.
edited 0 pools.json 's/18253611008000/32212254720/'
has 'used: 2GiB' 'region: 64KiB'
echo '[{"id": "storage/pve01/fast", "type": "storage", "storage": "fast", "maxdisk": 1e12, "disk": 21474836480}]' >resources.json
import 0 resources.json
has 'used: 4GiB'

# The questions fail if the loss of one host blocks the pool.
printf 'vm: 101\n' | install -D /dev/stdin pve/ha/resources.cfg
edited 0 pools.json 's/"size": 3/"size": 2/'
expect_exit 1 "$orrery" run site-host-dies.yaml --set end.after-failure=1s
expect_said 'pve/fast.health == offline'
expect_exit 1 "$orrery" run site-patch-night.yaml --set 'timeline.0.patch={cluster: pve, nodes: [pve02], reboot: 20s}'
expect_said 'pve/fast.health == offline'

edited 0 osds.json '/osd.7"/s/"type": "osd",//'
has pve02/disk4
edited 0 osds.json 's/sortbitwise/noout/; /osd.7"/s/"up"/"down"/'
has 'noout: always' 'osd.7 is down'
! grep -q "Ceph's flag\|does not know\|the weight of" site-imported.yaml || fail 'a usual flag or weight is marked'
edited 0 osds.json 's/sortbitwise/nodown,norecover,pauserd,SECRET/; /osd.7"/s/"reweight": 1/"reweight": 0.5/'
has 'flag nodown' 'flag norecover' 'flag pauserd' 'a flag of Ceph that Orrery does not know' 'the weight of osd.7'

# `ceph osd df tree` does not nest its entries. Two nodes have no OSD here.
for i in 1 2 3; do
    echo "{\"id\": -$i, \"name\": \"pve0$i\", \"type\": \"host\", \"children\": [$i]}"
    echo "{\"id\": $i, \"type\": \"osd\", \"device_class\": \"hdd\", \"kb\": 1073741824}"
done | paste -sd, | sed 's/.*/{"nodes": [&], "stray": []}/' >tree.json
import 0 tree.json
[[ $(grep -c 'disks: .{size: 1TiB, model: sas-7200}' site-imported.yaml) == 3 ]] || fail 'the OSDs of the tree are not read'

# With the OSDs of one of three hosts out, two copies are left, and the loss of either blocks the pool.
edited 0 tree.json 's/"id": 3,/& "reweight": 0,/'
has 'mirror: 2, min-size: 2' 'it should have 3 copies'
edited 0 tree.json 's/"id": [23],/& "reweight": 0,/g'
has 'an NFS share stands in for the pool, which has more copies than hosts'

# Other pools take room on the OSDs. Each of three hosts has two OSDs of 100 GiB here.
filled() { # PERCENT
    local i osd="\"type\": \"osd\", \"kb\": $((100 << 20)), \"kb_used\": $(($1 << 20))"
    for i in 1 2 3; do
        echo "{\"id\": -$i, \"name\": \"pve0$i\", \"children\": [$i, 1$i]}, {\"id\": $i, $osd}, {\"id\": 1$i, $osd}"
    done | paste -sd, | sed 's/.*/{"nodes": [&], "stray": []}/' >filled.json
    import 0 filled.json
}
cat >osd-dies.yaml <<'END'
extends: site.yaml
clusters: {pve: {pool: {retire-after: 5s}}}
timeline: [{at: 10s, fault: {disk: pve01/disk1, dead: true}}]
end: {at: 1min}
expect: [pve/fast.health == healthy]
accept: [missing-input] # The export has no `used` for the disks of guests.
END
filled 40
has 'other-data: {mirror: 3'
! grep -q ceph-full site-imported.yaml || fail 'a Ceph with room for a recovery is called full'
expect_exit 0 "$orrery" run osd-dies.yaml
filled 80
has 'Ceph is 80 % full'
expect_exit 1 "$orrery" run osd-dies.yaml
expect_said degraded
filled 100

# A pool lies on the device class of its rule. Each of three hosts has two full NVMe drives and an empty hard disk here.
for i in 1 2 3; do
    fast="\"type\": \"osd\", \"device_class\": \"nvme\", \"kb\": $((100 << 20)), \"kb_used\": $((60 << 20))"
    echo "{\"id\": -$i, \"name\": \"pve0$i\", \"children\": [$i, 1$i, 2$i]}, {\"id\": $i, $fast}, {\"id\": 1$i, $fast}"
    echo "{\"id\": 2$i, \"type\": \"osd\", \"device_class\": \"hdd\", \"kb\": $((1000 << 20))}"
done | paste -sd, | sed 's/.*/{"nodes": [&], "stray": []}/' >classes.json
ruled() { # NAME [FILE]
    echo "[{\"pool_name\": \"ceph-vm\", \"size\": 3, \"min_size\": 2, \"crush_rule\": 1, \"crush_rule_name\": \"$1\"}]" >ruled.json
    import 0 classes.json ruled.json "${@:2}"
}
ruled replicated_nvme
has 'disks: [pve01/disk1, pve01/disk2, pve02/disk1' 'a device class is 60 % full' 'the device class in the rule'
expect_exit 1 "$orrery" run osd-dies.yaml
expect_said degraded
ruled SECRET
has 'a device class is 60 % full' 'it uses all OSDs here'
echo '[{"rule_id": 1, "rule_name": "SECRET", "steps": [{"op": "take", "item_name": "default~hdd"},
    {"op": "chooseleaf_firstn", "num": 0, "type": "host"}, {"op": "emit"}]}]' >rules.json
ruled replicated_nvme rules.json
has 'disks: [pve01/disk3, pve02/disk3, pve03/disk3]'
! grep -q 'CRUSH\|ceph-full' site-imported.yaml || fail 'a plain rule on an empty class is marked'
sed -i 's/"host"/"rack"/' rules.json
ruled replicated_nvme rules.json
has 'the steps of its CRUSH rule'

# The monitors read only their own settings, and the longer grace counts.
while IFS='|' read -r section mask name value said; do
    echo "[{\"section\": \"$section\", \"mask\": \"$mask\", \"name\": \"$name\", \"value\": \"$value\"}]" >setting.json
    import 0 setting.json
    has "$said"
    [[ $said == *"$value"* ]] || ! grep -q ": ${value}s" site-imported.yaml || fail "$name of $section $mask is followed"
done <<'CASES'
osd||osd_heartbeat_grace|6|heartbeat-grace: 20s
mon||osd_heartbeat_grace|6|heartbeat-grace: 20s
global||osd_heartbeat_grace|6|heartbeat-grace: 6s
osd||osd_heartbeat_grace|45|heartbeat-grace: 45s
osd|host:pve01|osd_heartbeat_grace|45|of single daemons
mon.pve01||mon_osd_down_out_interval|77|of single daemons
osd||mon_osd_down_out_interval|77|monitors:
mon||mon_osd_min_down_reporters|1|down-reporters: 1
CASES

# ceph.conf overrides the database.
interval='s/auth_allow[a-z_]*", "value": "false/mon_osd_down_out_interval", "value": "900/'
edited 0 config.json "$interval"
has 'retire-after: 900s'
printf '[mon]\r\n; SECRET\r\nmon osd down out interval = 300 # SECRET\r\nosd-heartbeat-grace=30\r\nosd_max_backfills = 4\r\n' >>pve/ceph.conf
edited 0 config.json "$interval"
has 'retire-after: 300s' 'heartbeat-grace: 30s' osd_max_backfills

edited 2 pools.json 's/"min_size": 2/"min_size": 4/'
expect_said 'edited.json: entry 2: a pool needs'
edited 2 osds.json '/osd.7"/s/3200631791616/"SECRET"/'
expect_said 'edited.json: osd.7: total_space'
edited 2 osds.json 's/pve0/SECRET/g'
expect_said 'edited.json: it has no OSD'
import 2 osds.json tree.json
expect_said 'name only one'
for line in SECRET '[SECRET' 'osd_heartbeat_grace = SECRET'; do
    printf '[global]\n%s\n' "$line" >pve/ceph.conf
    import 2
    expect_said 'ceph.conf:2: '
done

# Two storages on one pool share its data.
cp ceph.conf pve
printf 'rbd: fast\n\tpool ceph-vm\n\nrbd: fast_ct\n\tpool ceph-vm\n' >pve/storage.cfg
sed -i s/fast:/fast_ct:/ pve/nodes/pve05/qemu-server/105.conf
edited 0 pools.json 's/18253611008000/32212254720/'
[[ $(grep -c 'used: 2GiB' site-imported.yaml) == 5 ]] || fail 'the data of a pool counts twice'

# A bucket need not have the name of its node.
edited 0 osds.json 's/"name": "pve02"/"name": "pve02-ssd"/'
has pve02/disk4

# `monhost` may name the cluster's own monitors in any form. Another cluster's Ceph is not on these nodes.
sed -i 's|mon_host = .*|mon_host = [v2:203.0.113.2:3300/0,v1:203.0.113.2:6789/0] [v2:[2001:db8::4]:3300]|' pve/ceph.conf
for monitors in '203.0.113.9;203.0.113.2:6789' 203.0.113.3 'pve01 pve03' '[2001:db8::4]:6789' 2001:db8::4 203.0.113.77; do
    printf 'rbd: fast\n\tmonhost %s\n\nrbd: fast_ct\n' "$monitors" >pve/storage.cfg
    import 0
    if [[ $monitors == *.77 ]]; then has 'its type is rbd'; else has 'place: pve/fast}'; fi
done
