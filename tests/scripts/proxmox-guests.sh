#!/usr/bin/env bash
# Tests the way from the files of a Proxmox VE cluster without HA to its change request: containers,
# used memory, interfaces and backup jobs.
# shellcheck disable=SC2016 # the backquotes are the program's
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

put() { # FILE LINE...
    mkdir -p "$(dirname "pve/$1")"
    printf '%b\n' "${@:2}" >"pve/$1"
}

import() { # STATUS [FILE]
    expect_exit "$1" "$orrery" import resources.json pve "${@:2}" -o site.yaml
    ! grep -l 'SECRET\|192\.0\.2\|2001:db8' out site*.yaml || fail "a secret or an address has got out"
}

has() { # FILE TEXT...
    local text
    for text in "${@:2}"; do
        tr -s ' \n' ' ' <"$1" | grep -qF -- "$text" || fail "$1 lacks: $text"
    done
}

put corosync.conf 'nodelist { # SECRET' 'node {\nname: a\nnodeid: 1 # SECRET\nring0_addr: 192.0.2.1\nring1_addr: 2001:db8::1\n}' \
    'node {\nring0_addr: b\nnodeid: 2\n}' 'node {\nname: c\nnodeid: 3\n}' '}'
put datacenter.cfg 'migration: network=192.0.2.128/26'
put storage.cfg 'nfs: nas' '\tserver 192.0.2.70' '\tcontent images' '\tcontent iso' '' 'drbd: linstor' '' 'nfs: old' '\tdisable'
put jobs.cfg 'vzdump: one' '\tschedule tue 22:00 UTC' '\tall 1' '\texclude 101' '\tcomment SECRET' '' 'vzdump: 5f1c:2' '\tschedule daily' '\tenabled 0' '\tall 1'
put nodes/a/qemu-server/100.conf 'name: db' 'memory: 64' 'onboot: 1' 'scsi0: volume=nas:100/d.raw,size=1G' 'net0: virtio,bridge=vmbr0'
put nodes/a/lxc/101.conf 'hostname: dns' 'memory: 2048' 'onboot: 1' 'rootfs: nas:101/d.raw,size=1G'
node='"type": "node", "status": "online", "maxmem": 1073741824, "mem": 209715200'
cat >resources.json <<END
[{"id": "qemu/100", "type": "qemu", "vmid": 100, "node": "a", "status": "running", "mem": 1048576, "memhost": 52428800},
 {"id": "lxc/101", "type": "lxc", "vmid": 101, "node": "a", "status": "running", "mem": 31457280},
 {"id": "node/a", "node": "a", $node}, {"id": "node/b", "node": "b", $node}, {"id": "node/c", "node": "c", $node}]
END

import 0
has site-imported.yaml 'used-memory: 50MiB' 'used-memory: 30MiB' 'reserve: 120MiB' 'boot-time: 3min' 'migration: restart' \
    'bulk-migrate: true' 'migration: none migration-networks: [migration]' "schedule: 'tue 22:00' time-per-vm: 2min vms: [db] networks:"
has site-imported.yaml 'the time zone UTC of the backup job in line 1'
! grep -qi vhd site-imported.yaml || fail "a disk of Proxmox VE is a VHD"
printf '%s\n' 'extends: site-imported.yaml' 'name: Ash & Co' "window-start: '22:00'" "window-date: '2027-03-09'" >site.yaml
expect_exit 0 "$orrery" run site-host-dies.yaml --scale 1
expect_exit 1 "$orrery" run site-drain.yaml --scale 1
expect_said 'a backup job had locked it'

night=(run site-patch-night.yaml --scale 1 --set 'timeline.0.patch={cluster: pve, nodes: [a], reboot: 20s}' --html page.html)
expect_exit 1 "$orrery" "${night[@]}"
has page.html 'db cannot migrate for'
expect_exit 0 "$orrery" "${night[@]}" --set "window-start='22:05'"
has page.html 'Organisation:</b> Ash &amp; Co' 'Tuesday, 2027-03-09' 'away for 20' '1&#160;VM is interrupted' 'a container restarts when it moves'
! grep -q 'no memory to spare' page.html || fail "the risks count the limit of a container"
expect_exit 0 "$orrery" validate site.yaml --only setup.steps
expect_exit 4 "$orrery" "${night[@]}" --set "window-date='2027-03-10'" --set nodes.b.reserve=1000MiB --set nodes.c.reserve=1000MiB
has page.html 'b is overfilled'
! grep -q 'cannot migrate for' page.html || fail "Tuesday's job runs on a Wednesday"
expect_exit 1 "$orrery" "${night[@]}" --set vms.db.migration=none
has page.html 'db cannot move'

# All that lies on one NIC or bond is one network, whatever its VLANs.
printf '%s\r\n' 'auto lo' 'iface bond0 inet manual' " bond-slaves eno1 \\" '  eno2' ' bond-mode active-backup' 'iface vmbr0 inet static' \
    ' address 192.0.2.1' ' netmask 255.255.255.192' ' gateway 192.0.2.62' ' bridge_ports bond0' ' wpa-psk SECRET' '#SECRET' \
    'iface vmbr0.7 inet static' ' address 192.0.2.65/26' 'iface eno3 inet static' ' address 192.0.2.129/26' ' mtu 9000' \
    'iface vlan9 inet6 static' ' address 2001:db8::1/64' ' vlan-raw-device eno3' >interfaces.txt
import 0 interfaces.txt
has site-imported.yaml 'team: {nics: 2, balance: failover}' 'switches: 2' 'its team is on two switches' \
    'nics: [vmbr0, corosync1]' 'portals: [vmbr0]' 'mtu: 9000B' 'migration-networks: [corosync1]'
put nodes/a/interfaces 'iface vmbr0 inet manual' 'ovs_ports mgmt eno1' 'iface mgmt inet static' 'address 192.0.2.1/24'
import 0
has site-imported.yaml 'portals: [vmbr0]' 'migration-networks: [vmbr0]'

# A netmask may come first, Open vSwitch has its own words for bonds, and a mesh is marked.
put nodes/a/interfaces 'iface vmbr0 inet static' 'netmask 25' 'address 192.0.2.2' 'ovs_ports bond0' 'iface bond0 inet manual' 'ovs_bonds eno1 eno2' \
    'ovs_options lacp=active bond_mode=balance-tcp' 'iface eno3 inet static' 'address 192.0.2.129/26' 'iface eno4 inet static' 'address 192.0.2.129/26'
import 0
has site-imported.yaml 'portals: [vmbr0]' 'balance: connections' 'lead to one switch' 'a full mesh'

# A VXLAN tunnel lies on its device, or on the subnet of its ends. Another port may be a tunnel too.
for tunnel in 'vxlan-physdev eno1' 'vxlan-local-tunnelip 192.0.2.1' 'vxlan_remoteip 192.0.2.2' 'vxlan-id 1'; do
    put nodes/a/interfaces 'iface eno1 inet static' 'address 192.0.2.1/24' 'iface vx1' "$tunnel" 'iface vmbr0' 'bridge-ports vx1'
    import 0
    if [[ $tunnel == vxlan-id* ]]; then
        has site-imported.yaml 'its port may be a tunnel'
    else
        has site-imported.yaml 'portals: [vmbr0]' 'migration-networks: [vmbr0]'
    fi
done

# Replication has its own network. A storage has one path, and one network leads to all storages.
cp -r pve kept
put nodes/a/interfaces 'iface vmbr0 inet static' 'address 192.0.2.1/25' 'bridge-ports eno1' 'iface eno2 inet static' 'address 192.0.2.129/26' \
    'iface eno3 inet static' 'address 192.0.2.193/26'
put datacenter.cfg 'migration: network=192.0.2.128/26' 'replication: secure,network=192.0.2.192/26' 'ha: SECRET=1'
put replication.cfg 'local: 103-0' '\ttarget b'
put nodes/a/qemu-server/103.conf 'name: files' 'scsi0: local:103/d.raw,size=1G'
put nodes/a/qemu-server/104.conf 'name: block' 'scsi0: vg:d,size=1G'
put storage.cfg 'nfs: nas\n\tserver 192.0.2.70' '' 'iscsi: san\n\tportal 192.0.2.200\n\tcontent none' '' 'lvm: vg\n\tbase san:0\n\tshared 1' '' \
    'plugin: odd\n\tcontent images'
import 0
has site-imported.yaml 'over: replication' 'any second path to it' 'its server is on another network' 'the type of the storage odd' \
    'a key of an option in datacenter.cfg'
rm -r pve && mv kept pve

# The host that dies is the one whose guests use most, and its HA resource with a local disk stays down.
put nodes/b/qemu-server/102.conf 'name: lone' 'memory: 256' 'scsi0: local:102/d.raw,size=1G'
put ha/resources.cfg 'vm: 100' '' 'vm: 102'
import 0
expect_exit 1 "$orrery" run site-host-dies.yaml --scale 1
expect_said 'expected `lone.state == running`'

while IFS='|' read -r line said; do
    put nodes/b/qemu-server/102.conf "$line"
    import 0
    has site-imported.yaml "$said"
done <<'CASES'
cdrom: cdrom|a CD of its node
intel-tdx: tdx|a device of its node
scsi0: old:102/d.raw,size=1G|a disabled storage
scsi0: linstor:d,size=1G|place: filer/linstor
CASES

# Only the rules that conflict are dropped.
put ha/resources.cfg 'vm: 100' '' 'ct: 101' '' 'vm: 102'
pair='\n\tresources 100,101\n'
while read -r rules; do
    put ha/rules.cfg "$rules" 'node-affinity: good\n\tnodes b\n\tresources 102'
    import 0
    [[ $(grep -c -- '- name: ' site-imported.yaml) == 1 ]] || fail "not only the good rule is left of: $rules"
    expect_said 'the HA rule y, which Proxmox VE disables'
done <<CASES
resource-affinity: x\n\taffinity positive${pair}resource-affinity: y\n\taffinity negative$pair
node-affinity: x\n\tnodes a${pair}node-affinity: y\n\tnodes b$pair
node-affinity: x\n\tnodes a:1,b:2${pair}resource-affinity: y\n\taffinity positive$pair
node-affinity: x\n\tnodes a${pair}resource-affinity: y\n\taffinity negative$pair
CASES

while IFS='|' read -r file content said; do
    put "$file" "$content"
    import 2
    expect_said "$file:$said"
    rm "pve/$file"
done <<'CASES'
jobs.cfg|vzdump: a\n\tschedule SECRET|2: schedule needs
interfaces|SECRET|1: expected 'auto' or 'iface'
interfaces|iface a inet static\naddress SECRET|2: address needs
CASES

# The status tells whether the job starts on Tuesday, 9 March 2027 at 21:59 (0), does not (1), or is refused (2).
examples=$root/scenarios/proxmox
while IFS='|' read -r status schedule; do
    expect_exit "$status" "$orrery" run "$examples/backup-job.yaml" --set "clusters.lab.backup-jobs.0.schedule='$schedule'"
done <<'CASES'
0|59
0|Sat..Tue *-8..14 1/4:29/30:00
0|2027-03-09 2,21:59
1|wed..mon 21:59
1|*-10 21:59
1|monthly
0|2000..2199-*-* 21:59/0
1|2091-03-09 21:59
2|21:59 UTC
2|24:00
2|*/0
2|mon..
CASES
expect_exit 2 "$orrery" check "$examples/backup-job.yaml" --set "window-date='2027-02-30'"
expect_exit 2 "$orrery" check "$examples/worlds/lab.yaml" --set clusters.lab.version=2022 --set vms.db.migration=restart
expect_said '`migration: restart` needs'

# A node that loses power during its boot stays off until the power is back.
cut='{at: 10s, fault: {link: pve3/lan, down: true, for: 70s}}, {at: 90s, fault: {machine: pve3, crash: true'
expect_exit 0 "$orrery" run "$examples/corosync-is-lost.yaml" --set "timeline=[$cut}}]" --set 'expect=[pve3.state != running]'
expect_exit 0 "$orrery" run "$examples/corosync-is-lost.yaml" --set "timeline=[$cut, for: 1min}}]" --set 'expect=[pve3.state == running]'
expect_exit 1 "$orrery" validate "$examples/overcommit.yaml" --cell used=120MiB
expect_said 'without overfilling pve2'

# A guest whose target owned it and crashed is lost with that target.
expect_exit 0 "$orrery" run "$root/scenarios/regress/patch-waits-for-a-dead-target.yaml" --set timeline.1.fault.for=2min
expect_said 'test has been down since 9.1 s; after a pause, it was lost with pve1'

# A backup that is told to fail breaks no oracle, however quiet the cluster is.
expect_exit 0 "$orrery" run "$root/scenarios/fuzz/proxmox-guests.yaml" --set 'end={at: 90s}' --set 'expect=[]' \
    --set 'timeline=[{at: 80s, backup: {volume: nas/guests, fails-after: 64KiB}, outcome: failed}]'

# A validation counts only the nodes that have the devices of a guest.
expect_exit 0 "$orrery" validate "$examples/devices.yaml" --only system.placement
expect_said 'tape cannot run on pve1 and pve2 for lack of its devices'
