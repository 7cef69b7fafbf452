#!/usr/bin/env bash
# Tests that `orrery import` reads a Proxmox VE cluster from pvesh and from /etc/pve, and passes on
# none of its secrets.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1
pve='etc [pve]'

put() { # FILE LINE...
    mkdir -p "$(dirname "$pve/$1")"
    printf '%b\n' "${@:2}" >"$pve/$1"
}

import() { # STATUS FILE...
    expect_exit "$1" "$orrery" import "${@:2}" -o site.yaml
    ! grep -l 'SECRET\|192\.0\.2' out site*.yaml || fail "a secret or an address has got out"
}

has() { # TEXT...
    local text
    for text in "$@"; do
        grep -qF -- "$text" site-imported.yaml || fail "the scenario lacks: $text"
    done
}

# Checks values of the imported scenario as Orrery reads it. A path has dots between its keys.
resolves() { # PATH=VALUE...
    "$orrery" check site.yaml --resolved >resolved.yaml 2>wrong || fail "the scenario does not load: $(<wrong)"
    "$PYTHON" "$root/tests/lib/tools/resolved_values.py" resolved.yaml "$@" >wrong || fail "line ${BASH_LINENO[0]}: $(<wrong)"
}

is_resource() { # SID
    grep -F "sid: '$1'" site-imported.yaml | grep -qvF 'state: ignored'
}

member() { # NAME ID
    printf '  node {\\n    name: %s\\n    nodeid: %s\\n    quorum_votes: 1\\n    ring0_addr: 192.0.2.%s\\n    ring1_addr: 192.0.2.1%s\\n  }' "$1" "$2" "$2" "$2"
}

put corosync.conf 'nodelist {' "$(member ash 2)" "$(member birch 1)" '}' 'quorum {' '  device {' '    model: net' '    net {' '      host: 192.0.2.9' '    }' \
    '  }' '  provider: corosync_votequorum' '}' 'totem {' '  cluster_name: wood # SECRET' '}'
put datacenter.cfg 'http_proxy: http://me:SECRET@192.0.2.8' 'ha: shutdown_policy=migrate' 'migration: secure,network=192.0.2.128/25' \
    'bwlimit: default=1000,migration=500000' 'max_workers: 2' 'crs: ha=static'
put storage.cfg 'lvmthin: local-lvm' '\tcontent rootdir,images' '' 'nfs: tank' '\tserver 192.0.2.7' '\tcontent images' '' 'rbd: ceph' '\tkeyring SECRET' '\tkrbd'
put ha/resources.cfg 'vm: 100' '\tcomment SECRET' '' 'vm: 101' '\tgroup left' '' 'vm: 102' '\tstate stopped' '' 'ct: 200' '\tstate started'
put ha/groups.cfg 'group: left' '\tnodes birch:2,ash' '\trestricted 1' '\tnofailback 1'
put ha/rules.cfg 'resource-affinity: apart' '\tresources vm:100,vm:102' '\taffinity negative' '' 'node-affinity: unused' '\tdisable 1' '\tnodes ash' '\tresources vm:100'
put nodes/ash/qemu-server/100.conf '#root password SECRET' 'name: web' 'memory: current=1024' 'sockets: 2' 'cores: 3' 'cipassword: SECRET' 'SECRET: 1' \
    'scsi0: tank:100/vm-100-disk-0.qcow2,size=1.5G' 'ide2: none,media=cdrom' 'net0: virtio=BC:24:11:00:00:01,bridge=vmbr1 # SECRET' '' '[before]' 'memory: 9999'
put nodes/birch/qemu-server/101.conf 'name: db # SECRET' 'virtio0: ceph:vm-101-disk-0,size=8G'
put nodes/birch/qemu-server/102.conf 'name: spare' 'memory: 256'
put nodes/birch/qemu-server/103.conf 'name: dongle' 'memory: 256' 'onboot: 1' 'usb0: host=1234:5678' 'sata0: tank:103/d.raw,size=2G'
put nodes/ash/qemu-server/900.conf 'name: golden' 'template: 1'
put nodes/gone/qemu-server/104.conf 'name: orphan'
put nodes/birch/lxc/200.conf 'hostname: dns' 'memory: 128' 'cores: 1' 'rootfs: local-lvm:vm-200-disk-0,size=4G' 'lxc.environment: KEY=SECRET' \
    'lxc.environment = KEY=SECRET' 'env: A=1\0B=SECRET'
# An import that opened another file would wait here for ever.
mkdir "$pve/priv" && mkfifo "$pve"/{priv/token.cfg,user.cfg,vms.csv,nodes/ash/pve-ssl.key}
cat >resources.json <<'END'
[{"id": "qemu/101", "type": "qemu", "vmid": 101, "name": "db", "node": "birch", "status": "running", "maxmem": 536870912, "maxcpu": 1, "maxdisk": 8589934592, "hastate": "started"},
 {"id": "qemu/103", "type": "qemu", "vmid": "103", "name": "dongle", "node": "birch", "status": "stopped", "maxmem": 268435456, "maxcpu": 1, "tags": "SECRET"},
 {"id": "node/birch", "type": "node", "node": "birch", "status": "online", "maxmem": 17179869184, "maxcpu": 8},
 {"id": "node/ash", "type": "node", "node": "ash", "status": "online", "maxmem": 25769803776, "maxcpu": 12},
 {"id": "storage/ash/tank", "type": "storage", "storage": "tank", "node": "ash", "plugintype": "nfs", "shared": 1, "content": "images", "maxdisk": 536870912000},
 {"id": "sdn/ash/localnetwork", "type": "sdn", "node": "ash"}]
END

import 0 "$pve" resources.json
resolves clusters.wood.{version=proxmox,'nodes=[ash, birch]',witness=witness,'migration-networks=[migration]',networks.corosync1.role=cluster} \
    clusters.wood.{ha.shutdown-policy=migrate,ha.max-workers=2,policy.bandwidth=4096Mbit/s} \
    nodes.ash.{memory=24GiB,cores=12} nodes.birch.{memory=16GiB,cores=8} file-servers.filer.shares.tank.{protocol=nfs,size=500GiB} \
    vms.web.{node=ash,memory=1GiB,vcpus=6,disks.0.size=1536MiB,disks.0.place=filer/tank,'nics=[vmbr1]'} \
    vms.db.{node=birch,memory=512MiB,vcpus=1,disks.0.size=8GiB,ha.sid=vm:101,ha.state=started,ha.failback=false} \
    vms.spare.{memory=256MiB,ha.state=stopped} vms.dns.{memory=128MiB,disks.0.size=4GiB,migration=restart} \
    vms.dongle.{memory=256MiB,running=false,migration=none,starts-with-node=true} \
    'clusters.wood.ha.rules.0.resources=[spare, web]' clusters.wood.ha.rules.1.{resources=db,'nodes={birch: 2, ash: 0}',strict=true}
has 'nodes: [birch, ash]'
! grep -q 'golden\|orphan\|unused' site-imported.yaml || fail "a template, an orphan or a disabled rule was imported"
resolves vms.dongle.ha.{sid=vm:103,state=ignored} vms.dns.ha.{sid=ct:200,state=ignored}
[[ $(grep -c 'ha: .*ignored' site-imported.yaml) == 2 ]] || fail "not just the dongle and the local container are outside HA"
for text in 'left out: crs' 'its type is rbd' 'vm:104, whose node gone' 'no replication job (vms: dns)' 'snapshots or pending changes (vms: web)'; do
    expect_said "$text"
done
expect_exit 0 "$orrery" run site-drain.yaml
expect_exit 0 "$orrery" validate site.yaml --only setup.steps
grep -A1 '^  witness:$' site-imported.yaml | grep -qF 'nics: [vmbr0]' || fail "the QDevice is not on just one network"
# Proxmox VE waits two minutes for the locks of a dead node.
expect_exit 0 "$orrery" run site-host-dies.yaml --set 'expect=[web.restarts == 1, web.away > 2min]'

import 0 "$pve"
expect_said 'guess: it runs, unless HA has stopped it'
echo "{\"data\": $(<resources.json)}" >api.json
import 0 api.json
resolves clusters.pve.{version=proxmox,'nodes=[ash, birch]'} vms.db.{memory=512MiB,disks.0.size=8GiB,disks.0.place=filer/tank} \
    vms.dongle.{memory=256MiB,running=false,ha.state=ignored}
expect_exit 0 "$orrery" run site-drain.yaml

printf '%s\n' 'Name,Node,Platform,RAM GB,HA,Storage' a,n1,Proxmox,1,yes,tank b,n2,pve,1,no,tank c,w1,,1,yes,csv d,w2,Hyper-V,1,yes,csv >sheet.csv
rm site*.yaml
import 0 sheet.csv
has 'version: proxmox' 'nodes: [n1, n2]' 'version: 2022' 'nodes: [w1, w2]'
resolves vms.{a,b,c,d}.memory=1GiB vms.a.{node=n1,disks.0.place=filer/tank} vms.b.{node=n2,ha.state=ignored}

# A negative rule of node affinity stands for the other nodes.
put ha/rules.cfg 'node-affinity: away' '\taffinity negative' '\tnodes birch' '\tresources vm:100'
rm site*.yaml
import 0 "$pve"
resolves 'clusters.wood.ha.rules.0.nodes={ash: 0}' clusters.wood.ha.rules.0.resources=web

# Only what a single node has bars a migration.
while IFS='|' read -r line barred said; do
    put nodes/birch/qemu-server/103.conf 'name: dongle' "$line"
    import 0 "$pve"
    [[ $(grep -c '^    migration: none' site-imported.yaml) == "$barred" ]] || fail "$line: not $barred VMs are barred"
    has "$said"
done <<'CASES'
ide2: local-lvm:iso/a.iso,media=cdrom|1|a CD of its node
ide2: cdrom,media=cdrom|1|a CD of its node
ide2: tank:iso/a.iso,media=cdrom|0|cds: [filer/tank]
ide2: gone:iso/a.iso,media=cdrom|0|its CD, without whose storage
ide2: tank:iso/a.iso,media=SECRET|0|a value of the key media
vga: std,clipboard=vnc|0|the key clipboard
rng0: source=/dev/hwrng|0|the key source
arch: aarch64|0|the key arch
lxc.mount.entry: /dev/SECRET dev/a none bind|0|the key lxc.mount
cpu: custom-SECRET|0|its CPU type, which Orrery does not know
cpu: cputype=Skylake-Server-v4,flags=+pcid|0|the key flags
cpu: SandyBridge|0|the next older one
ide2: local-lvm:vm-103-cloudinit,media=cdrom|0|dongle
scsi1: /dev/mapper/lun|1|a device or folder of its node
scsi1: /dev/mapper/lun,shared=1|0|that all nodes share
serial0: /dev/ttyS0|1|a device of its node
serial0: socket|0|dongle
virtiofs0: share|1|a device of its node
efidisk0: local-lvm:vm-103-disk-1,size=4M|0|its local EFI
cicustom: meta=tank:snippets/m.yml,user=local-lvm:snippets/SECRET.yml|0|its local snippet
CASES

# These keys decide values of the guest, and the guess of its node's processor.
while IFS='|' read -r line value; do
    put nodes/birch/qemu-server/103.conf 'name: dongle' "$line"
    import 0 "$pve"
    resolves "$value"
done <<'CASES'
cpu: x86-64-v3|vms.dongle.guest.cpu-type=x86-64-v3
cpu: IvyBridge-IBRS|vms.dongle.guest.cpu-type=intel/ivybridge
cpu: Haswell-IBRS|vms.dongle.guest.cpu-type=intel/haswell
cpu: Haswell-noTSX-IBRS|vms.dongle.guest.cpu-type=intel/haswell-notsx
cpu: Skylake-Server-v4|vms.dongle.guest.cpu-type=intel/skylake-notsx
cpu: Opteron_G3|vms.dongle.guest.cpu-type=amd/k10
cpu: EPYC-Genoa|nodes.birch.cpu=amd/zen4
onboot: 1|vms.dongle.always-starts=true
CASES

# A guest with one of Intel's types starts on AMD, and migrates there, if AMD has the type's features.
put nodes/birch/qemu-server/103.conf 'name: dongle' 'memory: 32' 'cpu: Westmere'
import 0 "$pve"
for source in amd/zen3 intel/icelake; do
    expect_exit 0 "$orrery" run site.yaml --scale 1 --set "nodes.birch.cpu=$source" --set nodes.ash.cpu=amd/zen2 --set 'end={at: 10s}' \
        --set 'timeline=[{at: 5s, live-migrate: {vm: dongle, to: ash}}]' --set 'expect=[dongle.node == ash, dongle.restarts == 0]'
done
expect_exit 2 "$orrery" check site.yaml --set nodes.birch.cpu=amd/k10
expect_said 'lacks this type'
put nodes/birch/qemu-server/103.conf 'name: dongle'

# The devices of a container do not bar its move. It starts only where they exist.
put nodes/birch/lxc/201.conf 'hostname: vpn' 'memory: 32' 'rootfs: tank:201/d.raw,size=1G' 'dev0: /dev/net/tun' 'dev1: mode=0666,path=/dev/fuse'
cp "$pve/ha/resources.cfg" kept
printf '\nct: 201\n' >>"$pve/ha/resources.cfg"
import 0 "$pve"
resolves vms.vpn.{migration=restart,devices-on=}
expect_exit 0 "$orrery" run site.yaml --scale 1 --set 'end={at: 2min}' --set 'timeline=[{at: 5s, live-migrate: {vm: vpn, to: ash}}]' \
    --set 'expect=[vpn.node == ash, vpn.state == running]'
echo 'dev2: /dev/dri/renderD128,gid=104' >>"$pve/nodes/birch/lxc/201.conf"
import 0 "$pve"
resolves vms.vpn.{migration=restart,devices-on=birch}
expect_said 'only on a node that has its device (vms: vpn)'
rm "$pve/nodes/birch/lxc/201.conf"
mv kept "$pve/ha/resources.cfg"

# The guests of a backup job are the same in both files. Only db is in the pool.
sed 's/"name": "db"/&, "pool": "shop"/' resources.json >pool.json
while IFS='|' read -r keys arguments guests node; do
    put jobs.cfg 'vzdump: a' '\tschedule mon,sun 02:05' "\t${keys//;/\\n\\t}"
    put vzdump.cron 'PATH="/usr/bin"' '0 1 * * * root #vzdump --all 1' "5 2 * * 1,7\troot\tvzdump $arguments --notes-template 'SECRET 102 --all'"
    import 0 "$pve" pool.json
    if [[ -n $guests ]]; then
        resolves clusters.wood.backup-jobs.{0,1}.{"vms=[$guests]","node=$node",'schedule=mon,sun 02:05'} clusters.wood.backup-jobs.2=
    else
        resolves clusters.wood.backup-jobs=
        has 'the backup job in line 1 of jobs.cfg' 'the backup job in line 3 of vzdump.cron'
    fi
done <<'CASES'
all 1|--all|web, db, spare, dongle, dns|
all 1;exclude 100,200;node birch|--all 1 --exclude 100,200 --node birch|db, spare, dongle|birch
all 0;exclude 100|--all 0 --exclude=100|db, spare, dongle, dns|
pool shop;exclude 101|--pool shop --exclude '101'|db|
pool shop;all 1|-pool shop -all 1|db|
all 0;vmid 100,200|100 --quiet 200 --all 0|web, dns|
vmid 100;all 1|100 --all 1||
vmid 100;exclude 101|100 --exclude 101||
vmid 100;pool shop|100 --pool shop||
all 0|--all 0||
CASES
rm "$pve/jobs.cfg"
# shellcheck disable=SC2016 # a variable of the line
put vzdump.cron '*/5 2 1 * * root /usr/bin/vzdump --all 1' '5 2 * * * root vzdump '{'100; sleep 101','100 && vzdump 101 --mode stop'} \
    '5 2 * * * root vzdump '{'--exclude 100 --exclude 101','100 --vmid 101','--exclude $SKIPPED','100 --stop > /dev/null 2>&1'}
import 0 "$pve"
resolves 'clusters.wood.backup-jobs.0.vms=[web]' clusters.wood.backup-jobs.1=
has 'the backup job in line '{1..6}' of vzdump.cron' 'stops or suspends'
rm "$pve/vzdump.cron"

cp "$pve/corosync.conf" kept
put corosync.conf 'nodelist {' "$(member ash 2)" "$(member birch 1)" '}' 'quorum {' '  two_node: 1' '}'
import 0 "$pve"
has 'either node keeps quorum alone'
mv kept "$pve/corosync.conf"

# A node without local guests has the room of its local storage.
sed '1s|^.|[{"id": "storage/ash/local-lvm", "type": "storage", "storage": "local-lvm", "node": "ash", "maxdisk": 322122547200, "disk": 5368709120},|' \
    resources.json >local.json
import 0 "$pve" local.json
resolves nodes.ash.disks.0.size=295GiB
expect_exit 0 "$orrery" run site-drain.yaml --set 'timeline=[{at: 10s, live-migrate: {vm: dns, to: ash, storage: local}}]' --set 'expect=[dns.node == ash]'

# HA does not recover a resource in the state `error`, whatever resources.cfg asks for.
sed 's/"hastate": "started"/"hastate": "error"/' resources.json >error.json
import 0 "$pve" error.json
has 'in the state error'
! is_resource vm:101 || fail "a resource in the state error fails over"

# A node or a guest may serve a storage or the QDevice.
sed -i '1i ipconfig0: ip=192.0.2.50/24,ip6=2001:db8::50/64' "$pve/nodes/birch/qemu-server/102.conf"
put nodes/ash/interfaces 'iface vmbr0 inet static' '\taddress 192.0.2.60/24'
while IFS='|' read -r file address said; do
    cp "$pve/$file" kept
    sed -i "s/192.0.2.[79]$/$address/" "$pve/$file"
    import 0 "$pve"
    if [[ -n $said ]]; then has "$said"; else ! grep -q 'server-[io]n' site-imported.yaml || fail "$address is in the cluster"; fi
    mv kept "$pve/$file"
done <<'CASES'
storage.cfg|192.0.2.12|its server is the node ash
storage.cfg|192.0.2.60|its server is the node ash
storage.cfg|birch.example.org|its server is the node birch
storage.cfg|localhost|its server is a node
storage.cfg|192.0.2.50|its server is the guest spare
storage.cfg|2001:db8:0::50|its server is the guest spare
storage.cfg|192.0.2.120|
storage.cfg|ashes|
corosync.conf|dns|its QDevice is the guest dns
corosync.conf|192.0.2.1|no-vote: [ash]
CASES
# The last import has its QDevice on birch, so ash loses quorum with that node.
expect_exit 1 "$orrery" run site-host-dies.yaml
expect_said 'no quorum'
rm "$pve/nodes/ash/interfaces"

# An HA resource does not fail over to a node that lacks one of its disks.
put replication.cfg 'local: 200-0' '\ttarget ash'
while IFS='|' read -r file sid line said; do
    cp "$pve/nodes/$file" kept
    sed -i "1i $line" "$pve/nodes/$file"
    import 0 "$pve"
    if [[ -z $said ]]; then
        is_resource "$sid" || fail "$line keeps $sid from failing over"
    else
        ! is_resource "$sid" || fail "$sid fails over despite $line"
        has "cannot fail over because it has a local $said"
    fi
    mv kept "$pve/nodes/$file"
done <<'CASES'
ash/qemu-server/100.conf|vm:100|efidisk0: local-lvm:vm-100-disk-1,size=4M|EFI
ash/qemu-server/100.conf|vm:100|tpmstate0: tank:100/vm-100-disk-1.raw,size=4M|
ash/qemu-server/100.conf|vm:100|scsi1: tank:100/vm-100-disk-1.raw,replicate=0,size=1G|
birch/lxc/200.conf|ct:200|mp0: local-lvm:vm-200-disk-1,replicate=0,size=1G|disk that is not replicated
birch/lxc/200.conf|ct:200|mp0: local-lvm:vm-200-disk-1,replicate=1,size=1G|
CASES
rm "$pve/replication.cfg"
sed -i '/^nfs: tank/a\\tnodes ash' "$pve/storage.cfg"
import 0 "$pve"
resolves vms.web.devices-on=ash
sed -i '/nodes ash/d' "$pve/storage.cfg"
sed -i '1i hostpci0: 01:00' "$pve/nodes/birch/qemu-server/101.conf"
import 0 "$pve"
resolves vms.db.devices-on=birch
sed -i '1c hostpci0: mapping=gpu' "$pve/nodes/birch/qemu-server/101.conf"
import 0 "$pve"
resolves vms.db.devices-on=birch

# A server that has only CDs becomes a client.
printf '\nnfs: isos\n\tserver 203.0.113.77\n\tcontent iso\n' >>"$pve/storage.cfg"
sed -i '1i ide2: isos:iso/a.iso,media=cdrom' "$pve/nodes/birch/qemu-server/101.conf"
import 0 "$pve"
resolves vms.db.cds=isos

while IFS='|' read -r file content said; do
    mv "$pve/$file" kept
    put "$file" "$content"
    import 2 "$pve"
    expect_said "$file:$said"
    mv kept "$pve/$file"
done <<'CASES'
nodes/ash/qemu-server/100.conf|name: web\nSECRET|2: expected 'key: value'
nodes/ash/qemu-server/100.conf|name: web\nmemory: SECRET|2: memory needs a whole number
nodes/ash/qemu-server/100.conf|scsi0: tank:d,size=SECRET|1: scsi0 needs a size
storage.cfg|\tpassword SECRET|1: this line is in no section
ha/rules.cfg|node-affinity: a\n\tcomment: SECRET|2: expected 'type: name'
ha/resources.cfg|vm: 100\n\tstate SECRET|2: state needs
corosync.conf|totem {\n  key: SECRET|1: this brace is never closed
CASES
echo '[{"id": SECRET' >cut.json
import 2 cut.json
expect_said 'cut.json:1:'
seq -f '{"vmid": %g},' 16385 >many.json # The guests are counted before the text is parsed.
import 2 many.json
expect_said 'more than 16384 VMs'
import 2 "$pve" "$pve"
ln -s ../../../priv/token.cfg "$pve/nodes/ash/qemu-server/105.conf"
import 2 "$pve"
expect_said '105.conf: it is a link'
