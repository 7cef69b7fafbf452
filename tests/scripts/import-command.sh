#!/usr/bin/env bash
# Tests that `orrery new --from` turns inventories in any encoding into valid scenarios, and refuses
# wrong ones with the position of the error.
# shellcheck disable=SC2016 # a dollar in a name
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
data=$root/tests/data/import
cd "$scratch" || exit 1

expect_lines() { # FILE LINE...
    local line
    for line in "${@:2}"; do
        grep -qF -- "$line" "$1" || fail "$1 lacks: $line"
    done
}

for input in "$data"/{get-vm.csv,inventory-1.json} "$root/scenarios/import/rvtools"; do
    expect_exit 0 "$orrery" new --from "$input"
    input=${input##*/}
    expect_exit 0 "$orrery" validate "${input%.*}.yaml" --quiet
done
expect_lines get-vm.yaml "label: 'Büro (alt), \$\$5'" 'memory: 1536MiB' 'running: false' 'place: cluster1/SSD-2' \
    'dynamic-memory: {minimum: 2GiB, maximum: 16GiB}' 'FS09, which is a replica' "note: 'cores"
expect_lines rvtools.yaml "label: 'esx01.example.com'" 'cpu: intel/cascadelake' 'cpu: intel/broadwell' 'cpu: amd/zen3' 'rate: 25Gbit/s' \
    "label: 'web01 (2)'" '{size: 500GiB, used: 250GiB, as: fixed-vhdx, place: Prod/ds2}' '{size: 20GiB, used: 10GiB,' 'ds-1: 2096896MiB'
! grep -q golden rvtools.yaml || fail "a template became a VM"
expect_lines inventory-1.yaml 'version: 2019' 'witness: witness' 'portals: [iSCSI-1]' \
    'preferred-owners: [HV02]' "Volume1: {lun: array/Volume1, coordinator: HV02, label: 'Cluster Disk 1'}" \
    'replica: {to: dr01, every: 900s, points: 2, first-copy: done}' 'not exported: HV03 did not answer'

# The table gives the same scenario with other encodings, separators and number formats.
same_as_plain() { # WHAT; the table on standard input
    cat >saved.csv
    "$orrery" new --from saved.csv -o - 2>&1 | sed '/^  spelling:/,/code page/d' | cmp -s - get-vm.yaml || fail "$1 gives another scenario"
}
table=$data/get-vm.csv
sed 's/$/\r/' "$table" | iconv -t UTF-16 | same_as_plain 'UTF-16 with CR LF'
iconv -t WINDOWS-1252 "$table" | same_as_plain 'Windows-1252'
{ printf '\xef\xbb\xbfsep=;\nOur "VMs;;\n;;\n'; sed '1d; s/","/";"/g; s/"True"/WAHR/g; s/"False"/FALSCH/g' "$table"; } |
    same_as_plain 'a German sheet with a title'
sed 's/","/"\t"/g' "$table" | same_as_plain 'tabs'
sed 's/"MemoryStartup"/"Memory startup (GB)"/; s/"4294967296","2"/"4,00","2"/; s/"1610612736"/"1,5"/; s/"8589934592","4"/"8192 MB","4"/' "$table" |
    same_as_plain 'decimal commas in GB'
sed 's/"1610612736"/"1.610.612.736"/' "$table" | same_as_plain 'points between thousands'
sed 's/"1610612736"/1,61061E+09/; s/","/";"/g; s/,1,6/;1,6/; s/09,/09;/' "$table" >cut.csv
expect_exit 0 "$orrery" new --from cut.csv
expect_lines cut.yaml 'memory: 1536MiB' 'MemoryStartup was cut to 1,61061E+09'

# The import handles names that the language would misread, too large a cluster, and overcommitted memory.
{
    echo 'VM,Memory,CPUs,Cluster,Host'
    for name in yes null lan 7 a..b '${x}' "it's: #1" 'web1..web9' $'red\e[31m' 日本語 h1 array quorum; do
        echo "$name,\"4,096\",128,Big,h1"
    done
    for host in {2..20}; do echo "vm$host,2048,1,Big,h$host"; done
} >odd.csv
printf 'Host,Cluster,# Memory\nh1,Big,16384\n' >hosts.csv
expect_exit 0 "$orrery" new --from odd.csv hosts.csv
expect_said 'wrote odd.yaml with 20 hosts and 32 VMs'
expect_lines odd.yaml "label: 'yes'" "label: '日本語'" "note: 'vcpus" 'memory; it has 16.0 GiB'
! grep -q 'Big-2' odd.yaml || fail 'a cluster of 20 hosts was split'
(echo 'Name,Host,Cluster,Memory (GB)' && for host in {1..65}; do echo "vm$host,h$host,Huge,1"; done) >huge.csv
expect_exit 2 "$orrery" import huge.csv -o huge.yaml
expect_said "'Huge' has 65 hosts; a cluster has at most 64"
! grep -q $'\e' odd.yaml || fail "a control character got into the scenario"
expect_exit 0 "$orrery" new --from "$root/scenarios/import/rvtools" --cluster lab -o lab.yaml
expect_said 'with 2 hosts and 1 VM'

# The import handles clusters without hosts, renamed columns, and the {} that Windows PowerShell
# writes for an empty value.
printf 'Name,Memory GB,NumCpu,Cluster\na,4,2,East\nb,8,2,West\nc,8,2,West\n' >sheet.csv
expect_exit 0 "$orrery" new --from sheet.csv
expect_said 'with 4 hosts and 3 VMs'
expect_lines sheet.yaml 'cluster: East' 'cluster: West' 'memory: 8GiB' 'a disk without `used` holds no data'
expect_exit 0 "$orrery" new --from sheet.csv --cluster West -o west.yaml
expect_said 'with 2 hosts and 2 VMs'
echo '{"format": "orrery-inventory", "version": 1, "clusters": [{"name": "c", "build": 9200}],
    "networks": [{"name": "n", "rate_bps": {}}], "vms": [{"name": "a", "anti_affinity": {}}]}' >empty.json
expect_exit 0 "$orrery" new --from empty.json
grep -qx '    version: 2012' empty.yaml || fail "build 9200 is not Windows Server 2012"

while IFS='|' read -r content said; do
    printf '%b' "$content" >wrong.csv
    expect_exit 2 "$orrery" new --from wrong.csv
    expect_said "$said"
    [[ ! -e wrong.yaml ]] || fail "a scenario was written of: $content"
done <<'CASES'
|wrong.csv: no row is a header that Orrery knows
Name,MemoryStartup\n|wrong.csv: there is no VM and no host
Name,MemoryStartup\n\na,much\n|wrong.csv:3: MemoryStartup: 'much' is not a number
Name,MemoryStartup\na,4096\n|is read as bytes; end the column's name in MB or GB
Name;MemoryStartupGB\na;1,500\n|wrong.csv:2: MemoryStartupGB: '1,500' may have thousands or a fraction
VM,Memory,Host\na,b,4096,h\n|wrong.csv:2: the row has 4 values, but the header has 3
VM,Memory,Host\na,4096,h\nb,40|wrong.csv:3: the file ends in the middle of a row
VM,Memory\n"a,4096\nb,4096\n|wrong.csv:2: a double quote in this row is never closed
VM,Memory\na,-1\n|'-1' is negative
PK\x03\x04|the workbook is damaged or cut off
\xd0\xcf\x11\xe0|save it as .xlsx
{"format": "orrery-inventory", "version": 5}|version is not
{"format": "orrery-inventory", "version": 1, "vms": [{"name": "a", "vcpus": "2"}]}|vms[0].vcpus has to be a number
{"format": "orrery-inventory",\n"version": |wrong.csv:2:
[{"Name": "a"}]|was not written by Export-OrreryInventory.ps1
CASES
expect_exit 2 "$orrery" new --from "$root/scenarios/import/rvtools" --cluster test -o -
expect_said "there is no cluster 'test'; the inventory has 'Prod', 'Lab'"
expect_exit 2 "$orrery" new --from "$table"
expect_said 'get-vm.yaml: already exists'
expect_exit 2 "$orrery" new --from odd.csv -o odd.csv --force
expect_said 'would replace its own inventory'

# `orrery import` gives the same scenario, and each warning about a Compose file has a line of its own.
cmp -s <("$orrery" import "$root/scenarios/import/rvtools" --cluster lab -o - 2>/dev/null) \
    <("$orrery" new --from "$root/scenarios/import/rvtools" --cluster lab -o - 2>&1) || fail 'import differs from new --from'
expect_exit 2 "$orrery" import
: >both.conf
echo 'services: {a: &s {image: x, volumes: ["./both.conf:/both.conf"]}, b: *s, c: *s}' >shared.yaml
expect_exit 0 "$orrery" import shared.yaml
[[ $(grep -c '^warning: ' out) -ge 2 && $(grep -c '^wrote shared-orrery.yaml' out) -eq 1 ]] || fail "the warnings share a line: $(cat out)"
