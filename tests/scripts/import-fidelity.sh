#!/usr/bin/env bash
# Tests that `orrery new --from` imports, or notes as an assumption, all that affects placement,
# capacity or storage, and that no guessed value makes a drain fail.
# shellcheck disable=SC2016 # backquotes of Markdown
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
data=$root/tests/data/import
cd "$scratch" || exit 1

import() { # FILE...; writes site.yaml
    expect_exit 0 "$orrery" new --from "$@" -o site.yaml --force
}

has() { # TEXT...
    local text
    for text in "$@"; do
        grep -qF -- "$text" site.yaml || fail "the scenario lacks: $text"
    done
}

lacks() { # TEXT
    ! grep -qF -- "$1" site.yaml || fail "the scenario has: $1"
}

# These tables have placement rules, bad rows, unsupported and unknown columns, and a host that vHost lacks.
cat >vInfo.csv <<'END'
VM,Powerstate,CPUs,Memory,Cluster rule(s),Cluster rule name(s),FT State,Colour,Empty,Cluster,Host
dc1,poweredOn,2,1024,"Anti Affinity, Affinity, Anti Affinity","apart, near, far",notConfigured,red,,C,h1
dc2,poweredOn,2,1024,Anti Affinity,apart,running,,,C,h3
lost,poweredOff,,,,,,,,C,h1
odd,poweredOn,two,1024,,,,,,C,h1
app,poweredOn,2,4096,,,,,,C,h3
END
printf '%s\n' 'Host,Cluster,CPU Model,# Cores,# Memory' h{1,2}',C,Intel(R) Xeon(R) Gold 5218 CPU,24,262144' >vHost.csv
printf 'a,b\n1,2\n' >RVTools_tabvFuture.csv
import vInfo.csv vHost.csv RVTools_tabvFuture.csv
expect_said 'with 3 hosts and 3 VMs'
expect_said "warning: left out: the row of lost; vInfo.csv:4: Memory: '' is no memory for a VM"
expect_said 'warning: guess: the tables disagree about hosts: vHost lacks 1 that has VMs, such as h3'
has "anti-affinity: 'apart'" " affinity: 'near'" "the rule ''far''" 'FT State of vInfo is running' \
    "the row of odd; vInfo.csv:5: CPUs: ''two''" 'the table RVTools_tabvFuture.csv'
grep -q "'columns of vInfo that Orrery does not know: Colour'" site.yaml || fail "the unknown column is not named, or not alone"
lacks notConfigured
[[ $(grep -cE 'memory: 256GiB|cores: 24|cpu: intel/cascadelake' site.yaml) == 9 ]] || fail "h3 is not like its neighbours"
for question in drain host-dies switch-dies; do
    expect_exit 0 "$orrery" run "site-$question.yaml"
done

# A generated scenario such as site-drain.yaml never replaces a file that the user wrote.
echo mine >site-drain.yaml
echo '# stale' >>site-host-dies.yaml
import vInfo.csv
expect_said 'kept site-drain.yaml'
[[ $(<site-drain.yaml) == mine ]] || fail "a user's file was replaced"
! grep -q stale site-host-dies.yaml || fail "--force has kept an earlier question"
rm site-drain.yaml

# A drain succeeds although the known hosts are too small for it, and have processors of two
# generations with an unknown EVC mode.
printf '%s\n' VM,Memory,Host,Cluster a,6144,h1,C b,6144,h2,C c,5120,h3,C >tight.csv
printf '%s\n' 'Host,Cluster,CPU Model,# Memory' 'h1,C,Xeon Gold 6338,8192' 'h2,C,Xeon E5-2680 v4,8192' >vHost.csv
import tight.csv vHost.csv
has 'memory, so that all VMs find room' "note: 'compatible"
expect_exit 0 "$orrery" run site-drain.yaml

# A host that has different names in two tables is imported only once.
while IFS='|' read -r first second cluster said; do
    printf '%s\n' VM,Memory,Host,Cluster a,1024,h1,C b,1024,h2,C >two.csv
    printf '%s\n' 'Host,Cluster,# Memory' "$first,$cluster,20480" "$second,$cluster,30720" >vHost.csv
    import two.csv vHost.csv
    expect_said 'with 2 hosts and 2 VMs'
    expect_said "$said"
    has 'memory: 20GiB' 'memory: 30GiB'
done <<'CASES'
H1.example.com|h2.example.com|C|wrote
x|y|C|warning: guess: the tables disagree about hosts: vInfo and vHost have other names for 2
x|y|Other|have other names for 2
h1|h2|Other|warning: guess: the host h1 is in Other; the tables also put it in C
CASES
printf '%s\n' VM,Memory,Host,Cluster,Datacenter a,1024,h1,C,East b,1024,h2,C,West >two.csv
import two.csv
has 'cluster: C-2'

# The headers of RVTools' -DBColumnNames, and the "MB" of older versions, give the same scenario.
mkdir other
while read -r table header; do
    sed "1c $header" "$root/scenarios/import/rvtools/RVTools_tab$table.csv" >"other/RVTools_tab$table.csv"
done <<'END'
vInfo vInfoVMName,vInfoPowerstate,vInfoTemplate,vInfoCPUs,vInfoMemory,vInfoActiveMemory,vInfoNetwork1,vInfoProvisioned,vInfoInUse,vInfoHARestartPriority,vInfoPath,vInfoDataCenter,vInfoCluster,vInfoHost,vInfoUUID
vHost vHostName,vHostDatacenter,vHostCluster,vHostCpuModel,vHostCpuMhz,vHostNumCpu,vHostNumCpuCores,vHostMemorySize,vHostOverallMemoryUsage,vHostCurrentEVCModeKey
vDisk vDiskVMName,vDiskTemplate,vDiskDisk,vDiskCapacityMiB,vDiskThinProvisioned,vDiskPath,vDiskHost,vDiskUUID
vDatastore Name,Type,Capacity MB,In Use MB,Free MB
vNIC Host,Cluster,Network Device,Driver,Speed,Switch
vPartition VM,Disk,Capacity MB,Consumed MB,Free MB,Host
END
cmp -s <("$orrery" new --from other -o - 2>&1) <("$orrery" new --from "$root/scenarios/import/rvtools" -o -) || fail "other headers give another scenario"

# Every column of RVTools 4 is known, and each table is recognised by its columns alone.
mkdir named nameless
while read -r table header; do
    values=$(sed -E 's/Template|SRM Placeholder/0/g; s/[^,]*[a-zA-Z][^,]*/1/g' <<<"$header")
    printf '%s\n' "$header" "$values" | tee "named/RVTools_tab$table.csv" >"nameless/$table-table.csv"
done <"$data/rvtools-headers.txt"
import named
lacks 'Orrery does not know'
has 'Disk Mode of vDisk' 'Limit of vCPU' 'Ballooned of vMemory' 'Name of vSnapshot' 'DPM enabled of vCluster' 'MTU of vSC_VMK in 1 row' 'load: 100%'
"$orrery" new --from nameless -o - 2>/dev/null | cmp -s - site.yaml || fail "tables without their names give another scenario"

# The import handles a shared disk, a raw LUN, a local datastore, NFS, and a datastore that is
# larger than a LUN.
printf '%s\n' VM,Memory,Host,Cluster a,1024,h1,C b,1024,h2,C >two.csv
cat >vDisk.csv <<'END'
VM,Capacity MiB,Thin,Raw,Sharing mode,Path
a,1048576,False,False,sharingMultiWriter,[ds] a/data.vmdk
b,1048576,False,False,sharingMultiWriter,[ds] a/data.vmdk
b,1048576,False,True,sharingNone,[ds] b/raw.vmdk
b,1024,True,False,sharingNone,[own] b/b.vmdk
a,41943040,False,False,sharingNone,[big] a/1.vmdk
a,41943040,False,False,sharingNone,[big] a/2.vmdk
END
printf '%s\n' 'Name,Type,Capacity MiB,# Hosts' ds,NFS,1572864,2 own,VMFS,102400,1 big,vsan,209715200,2 iso,NFS,1024,2 >vDatastore.csv
import two.csv vDisk.csv vDatastore.csv
has 'ds: {protocol: nfs, size: 1536GiB}' 'place: filer/ds' 'which it shares with a; it counts once' 'place: C/raw-luns' 'its type is vsan' 'place: C/big-2' \
    'only one host has its datastore own' '1 datastore without a disk of these clusters, such as iso'

# A VM with dynamic memory gets a demand at which it keeps its assigned memory.
printf '%s\n' Name,DynamicMemoryEnabled,MemoryStartupGB,MemoryMaximumGB,MemoryAssignedGB a,True,2,1024,48 b,True,6,8,0 >vms.csv
import vms.csv
has 'demand: {size: 40GiB}' 'demand: {size: 5GiB}' "note: 'demand"

import "$data/inventory-2.json"
has 'vms: {protocol: smb, continuous: true' '\\filer7\vms' 'place: filer/filer7-vms' '{mirror: 2, size: ' 'failover: {strict-anti-affinity: true}' 'balance: {mode: none}' \
    'quarantine: {threshold: 5}' 'buffer: 35%, priority: 80}' 'period: 2h' 'failback: 0s' 'stop-action: shut-down' " affinity: 'pair'" \
    'migration: {max-storage-moves: 4, compress: 0}' 'one live migration at a time' 'which it shares with web' 'MaximumIOPS of Get-VMHardDiskDrive is 500' \
    "the rule ''racks''" 'the key colour' 'columns of Get-VMProcessor that Orrery does not know: Future' 'IovWeight of Get-VMNetworkAdapter'
expect_exit 0 "$orrery" run site-drain.yaml

sed 's/"TCPIP"/"SMB"/' "$data/inventory-2.json" >smb.json
import smb.json
has 'migration: {max-storage-moves: 4, transport: smb}'

# Each cluster gets the bus of its disks, also beside one that has another.
cluster_on() { # NAME BUS
    printf '{"format": "orrery-inventory", "version": 2, "clusters": [{"name": "%s", "settings": {"Get-Disk": {"BusType": "%s"}}}],
        "networks": [{"name": "Storage", "role": "none"}], "hosts": [{"name": "%s1", "cluster": "%s"}],
        "vms": [{"name": "%s-db", "host": "%s1", "clustered": true, "memory_bytes": 1073741824}]}' "$1" "$2" "$1" "$1" "$1" "$1" >"$1.json"
}
cluster_on f 'Fibre Channel'
cluster_on s SAS
cluster_on r RAID
import f.json s.json r.json
has 'portals: [fabric-a, fabric-b]' 'kind: fibre-channel' 'portals: [sas-a, sas-b]' 'kind: sas' 'portals: [r-Storage]' 'BusType of Get-Disk is RAID'
expect_exit 0 "$orrery" run site.yaml --until 1s
import f.json
lacks 'portals: [Storage]'
expect_exit 0 "$orrery" run site-switch-dies.yaml
sed -i 's/1073741824/&, "disks": [{"path": "\\\\\\\\nas\\\\vms\\\\db.vhdx", "size_bytes": &}]/' f.json
import f.json
has 'place: filer/nas-vms'
expect_exit 0 "$orrery" run site.yaml --until 1s

# The export script copies each property that is marked or that sets a key. Only old exports have ExcludedDisks.
"$orrery" docs inventory-columns | sed -n '/^## Hyper-V/,/^## Proxmox/p' |
    awk -F'|' '/^###/ { kind = substr($0, 5) } $3 ~ /marked/ || $5 ~ /`/ { gsub(/ or `[^`]*`|[`,]/, "", $2); n = split($2, names, " ")
        for (i = 1; i <= n; i++) print kind, names[i] }' | grep -v ExcludedDisks | sort >ruled
sed -n '/^$copied/,/^}/p' "$root/tools/powershell/Export-OrreryInventory.ps1" | tr -d "'=\r" |
    awk 'NR > 1 { for (i = 1; i <= NF; i++) if ($i ~ /^Get-/) kind = $i; else if ($i != "}") print kind, $i }' | sort >copied
[[ -s ruled ]] || fail "no property has a rule"
cmp -s ruled copied || fail "the export script and the rules differ: $(diff ruled copied | grep '^[<>]' | tr '\n' ' ')"

# Validation of many VMs shows its progress, also in a file.
{ echo VM,Memory,Host,Cluster; printf 'vm%s,1024,h1,C\n' {1..100}; } >many.csv
import many.csv
expect_exit 0 "$orrery" validate site.yaml --only inventory
expect_said 'check 1 of 33: setup.steps'

# ---- every generated scenario passes, whichever VMs are off; a remark becomes no part ----
mkdir "$scratch/off" && cd "$scratch/off" || exit 1
printf '%s\n' 'Host,Cluster,# Cores,# Memory' 'As of March,,,' h{1,2},Prod,32,131072 h{3,4},Cold,32,131072 lone,,8,65536 ,,, 'Figures of March,,,' >vHost.csv
printf '%s\n' 'Name,Type,Capacity MiB' ds1,VMFS,2000000 'Sizes of March,,' >vDatastore.csv
for states in 'On On Off On On' 'On Off Off Off Off' 'Off On suspended Off On'; do
    read -ra state <<<"${states//O/poweredO}"
    echo 'VM,Powerstate,CPUs,Memory,Provisioned MiB,In Use MiB,Cluster,Host' >vInfo.csv
    hosts=('Prod,h'{1,2,2} 'Cold,h3' ',lone')
    for i in "${!hosts[@]}"; do
        echo "vm$i,${state[i]},2,1024,81920,20480,${hosts[i]}" >>vInfo.csv
    done
    import vInfo.csv vHost.csv vDatastore.csv
    expect_said "left out: a remark; vHost.csv:9: 'Figures of March'"
    ! sed '/^assumptions:/,$d' site.yaml | grep March || fail 'a remark has become a part'
    for question in drain host-dies switch-dies; do
        expect_exit 0 "$orrery" run "site-$question.yaml"
    done
done
# The VM that stayed off has done no work, and the report names it.
expect_exit 4 "$orrery" run site-switch-dies.yaml --set 'expect=[each(*.restarts == 0) and each(*.io.done > 0)]'
expect_said 'vm0 has no value'
# It is left out of latencies during the run, too.
expect_exit 0 "$orrery" run site-switch-dies.yaml --set 'expect=[always avg(*.io.latency.mean) < 1min]'

# VMs that are off may be too small for the scale, or too large for their host.
printf '%s\n' tiny,poweredOff,1,64,1024,1,Prod,h1 huge,poweredOff,1,262144,1024,1,Prod,h1 >>vInfo.csv
echo 'Exported:,March,,' >>vHost.csv
import vInfo.csv vHost.csv
expect_said "a remark; vHost.csv:10: 'Exported:'"
expect_exit 0 "$orrery" test site-*.yaml
# A VM's row whose cells have merged into one is an error, and is not skipped as a remark.
sed -i '3,$s/.*/"&"/' vInfo.csv
expect_exit 2 "$orrery" new --from vInfo.csv -o -
