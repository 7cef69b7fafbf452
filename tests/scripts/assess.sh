#!/usr/bin/env bash
# Tests orrery assess on small clusters: each cause with its remedy, the statuses, the options, the stored JSON, hostile names and bad input.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
"$PYTHON" -B tests/lib/tools/assess_causes.py "$orrery" findings || fail "the table exits with $?"

data=$root/tests/data/assess
cd "$scratch" || exit 1
# The cheapest cluster, which has no disks.
"$orrery" check "$data/proxmox.yaml" --set clusters.lab.pool=null --set clusters.lab.volumes=null --set 'vms.db.disks=[]' --resolved >lab.yaml
outside=(--set vms.db.ha.state=ignored --set vms.db.cluster=null)

expect_json() { # FILE EXPRESSION, of the report `r` and its findings `f` by their keys
    "$PYTHON" -c 'import json, sys
r = json.load(open(sys.argv[1]))
f = {each["key"]: each for each in r["findings"]}
sys.exit(not eval(sys.argv[2]))' "$@" || fail "$1 does not have $2"
}

# ---- statuses ----

expect_exit 0 "$orrery" assess lab.yaml --quick
expect_said 'PASS  No event that was tried leaves harm'
cat >vary.yaml <<'END'
networks: {lan: 1Gbit/s}
vary: [{size: 4MiB}, {size: 8MiB}]
nodes: {hv1: {memory: 1GiB, nics: [lan]}}
vms: {db: {node: hv1, memory: $size, running: false}}
END
expect_exit 4 "$orrery" assess vary.yaml
expect_said 'UNKNOWN  Only the first of the 2 cells'

# ---- jobs, proofs, and the scenarios of a finding ----

# With one job the faults fork from one started world, and with many each runs from time 0.
for jobs in 1 64; do
    "$orrery" assess lab.yaml "${outside[@]}" --jobs $jobs --json $jobs.json >$jobs.txt 2>/dev/null
    [[ $? == 1 ]] || fail "the status with $jobs jobs is not 1"
done
cmp <(cat 1.json 1.txt) <(cat 64.json 64.txt) || fail 'the number of jobs changes the report'
expect_exit 0 "$orrery" assess lab.yaml --quick --stages
grep '"stage": *"events"' out >early.json
expect_json early.json 'r["verdict"] == "UNKNOWN" and "not run yet" in [each["answer"] for each in r["answers"]]'
"$orrery" assess lab.yaml "${outside[@]}" --stages --json staged.json >out
grep '"stage": *"events"' out >early.json
expect_json early.json 'r["verdict"] == "FAIL" and f["not-clustered/lab"]["remedy"] is None'
cmp 1.json staged.json || fail 'the provisional stage changes the report'
grep -q 'Make it an HA resource. \[works' 1.txt || fail "the first report has no remedy: $(<1.txt)"
! grep -q 'cured' 1.txt 1.json || fail 'the first report claims a cure'
expect_exit 1 "$orrery" assess lab.yaml "${outside[@]}" --quick --finding 1 --scenarios files
expect_said 'cured in the simulation'
expect_said 'ha-manager add vm:100'
"$orrery" run files/finding-1.yaml --set 'expect=[db.state == running]' >out 2>&1
expect_said 'db has been down since 30 s because pve1 lost power'
expect_exit 0 "$orrery" run files/finding-1-mended.yaml --scale 1 --set 'expect=[db.state == running, db.node != pve1]'
echo mine >files/finding-1.yaml
expect_exit 2 "$orrery" assess lab.yaml "${outside[@]}" --quick --scenarios files
expect_said 'finding-1.yaml: already exists'
[[ $(<files/finding-1.yaml) == mine ]] || fail 'a scenario was replaced'

# ---- answers, acceptances and changes ----

# Prints hosts without a cluster, each of which is a finding. An argument is a host and its VMs.
lone_hosts() { # HOST:VM,VM...
    local each
    echo 'networks: {lan: 1Gbit/s}'
    echo 'nodes:'
    printf '  %s: {version: "2022", memory: 8GiB, nics: [lan]}\n' "${@%:*}"
    echo 'vms:'
    for each; do
        tr , '\n' <<<"${each#*:}" | sed "s/.*/  &: {node: ${each%:*}, memory: 4MiB}/"
    done
}
lone_hosts same:dc1,dc2 >series.yaml
expect_exit 1 "$orrery" assess series.yaml --quick
expect_said '1 of 1 findings'
lone_hosts same:a grows:b shrinks:c,d goes:e >old.yaml
lone_hosts same:a grows:b,c shrinks:d comes:e >new.yaml
accept=(--accept lone-host/same --accept lone-host/grows --accept 1 --accept lone-host/goes)
expect_exit 1 "$orrery" assess old.yaml --accept 1
expect_exit 0 "$orrery" assess old.yaml "${accept[@]}" --answer boot-time=90s --json old.json
expect_said 'apart from 4 that you have accepted'
expect_exit 0 "$orrery" assess old.yaml --since old.json --json old.json

# format-1.json is such a file as 0.9.0 wrote it. It is never renewed.
sed 's/"orrery": "[^"]*"/"orrery": "0.0.1"/; s/"key": "lone-host\/goes"/"key": "once-untrue"/' old.json >other-release.json
for earlier in old.json "$data/format-1.json" other-release.json; do
    expect_exit 1 "$orrery" assess new.yaml --since "$earlier" --json new.json
    expect_said 'Gone: e stays down if goes dies'
    expect_json new.json '{key[10:]: (each["change"], each["accepted"]) for key, each in f.items()} == {"same": (None, True),
        "grows": ("worse", False), "shrinks": ("mended", True), "comes": ("new", False)}'
    expect_json new.json '[each["key"] for each in r["gone"]] == ["lone-host/goes"]'
    expect_json new.json '[(each["value"], each["answered"]) for each in r["questions"]] == [("90s", True)]'
done
expect_json new.json 'any("assessed again, because Orrery 0.0.1" in each for each in r["limits"])'

# A VM that is gone or off has mended nothing.
lone_hosts same:a grows:b shrinks:d goes:e >fewer.yaml
for change in fewer.yaml 'old.yaml --set vms.c.running=false'; do
    # shellcheck disable=SC2086 # It has several words.
    "$orrery" assess $change --since old.json --json fewer.json >out 2>&1
    expect_json fewer.json 'all(each["change"] is None for each in f.values())'
done

# A VM that stayed down and now restarts does not make the wait for a restart worse.
pair=(--quick --set 'vms.web={cluster: lab, node: pve1, memory: 64MiB}')
expect_exit 1 "$orrery" assess lab.yaml "${pair[@]}" "${outside[@]}" --json down.json
expect_exit 0 "$orrery" assess lab.yaml "${pair[@]}" --since down.json --json up.json
expect_json up.json 'f["failover-wait/lab"]["change"] != "worse" and len(f["failover-wait/lab"]["vms"]) == 2'

# A volume ranks before the loss of the array only if it is soon full.
for row in 240h:2 9600h:1; do
    expect_exit 1 "$orrery" assess "$data/hyper-v.yaml" --quick --set clusters.prod.volumes.vms.free=1GiB \
        --set "vms.db.snapshots.existing=[{size: 512MiB, age: ${row%:*}}]" --json full.json
    expect_json full.json "f['one-part/array']['number'] == ${row#*:}"
done

# A pool that writes a single copy ranks before harm that needs a pair of events.
expect_exit 1 "$orrery" assess "$data/proxmox.yaml" --quick --set clusters.lab.volumes.rbd.min-size=1 \
    --set 'nodes.pve4={memory: 8GiB, nics: [lan]}' --json copy.json
expect_json copy.json 'f["one-copy/lab/rbd"]["number"] < f["quorum/lab"]["number"]'

expect_exit 1 "$orrery" assess "$data/sites.yaml" --quick --set 'vms.db.disks=[1GiB, {size: 1GiB, replicate: false}]' --json lame.json
expect_json lame.json '"but db starts without one of its disks" in r["plans"][0]["headline"]'

expect_exit 0 "$orrery" assess lab.yaml --quick --set clusters.lab.reboot=null --answer A=10min
expect_said '3 of 3 hosts are patched in 30 min'

"$orrery" assess "$data/bare.yaml" --quick --set 'vms.v1..v38={cluster: prod, memory: 4MiB, state: failed}' >out 2>/dev/null
expect_said '38 of 39 findings need a person'
expect_said '--verbose has the findings'
(($(wc -l <out) <= 45)) || fail "the report has $(wc -l <out) lines"

# ---- hostile names ----

name=$'"a\'\\u2019; $$(x) *\\n#b: \\e[31m"'
expect_exit 1 "$orrery" assess "$data/bare.yaml" --set vms.db.cds=hv1 --set "vms.db.label=$name" --json odd.json --scenarios odd
! grep -q $'\e' out || fail 'a name reaches the terminal with its control characters'
expect_json odd.json $'"-VMName \'a\'\'\\u2019\\u2019; $(x) `*" in f["local-image/prod"]["remedy"]["commands"][0]'
expect_json odd.json 'all(each.isprintable() for each in f["local-image/prod"]["remedy"]["commands"])'
for file in odd/finding-1{,-mended}.yaml; do
    expect_exit 0 "$orrery" check "$file"
done
expect_exit 1 "$orrery" assess lab.yaml "${outside[@]}" --quick --set "vms.db.ha.sid='vm:1; x''y'" --json odd.json
expect_json odd.json $'__import__("shlex").split(f["not-clustered/lab"]["remedy"]["commands"][0])[2:] == ["vm:1; x\'y"]'

# ---- exports ----

expect_exit 1 "$orrery" assess "$root"/scenarios/import/rvtools/*.csv --cluster Lab --quick --json rvtools.json
expect_json rvtools.json 'not r["doubts"] and all(each["cause"] != "unexplained" for each in f.values())'
expect_json rvtools.json 'any("no model of vSphere" in each for each in r["limits"])'
expect_said 'no model of vSphere'
! grep -E 'Resiliency|[a-z]-(VM|Cluster)' out rvtools.json || fail 'vSphere gets the advice of Hyper-V'
echo '{"format": "orrery-inventory", "version": 4, "hosts": [{"name": "hv1"}], "vms": [{"name": "web", "host": "hv1"}]}' >one.json
expect_exit 1 "$orrery" assess one.json
expect_said 'web stays down if hv1 dies. 2 of 2 findings need a person'
expect_said 'web is cut off if the switch lan dies (if guess A is right)'
expect_exit 1 "$orrery" assess one.json --answer A=2
expect_said '1 of 1 findings needs a person'
expect_exit 2 "$orrery" assess one.json --set nodes.hv1=null
expect_said '(the imported scenario):'

# ---- bad input ----

refuses() { # WORDS ARGUMENT...
    expect_exit 2 "$orrery" assess "${@:2}"
    expect_said "$1"
}
echo 'nodes: {hv1: {memory: 1GiB}}' >empty.yaml
echo '{"format": "orrery-assessment", "version": 2, "findings": []}' >later.json
echo '{"format": "orrery-assessment", "version": 1, "findings": [7]}' >damaged.json
refuses 'which export or scenario'
refuses missing.json missing.json
refuses 'has no VM' empty.yaml
refuses 'takes no second file' old.yaml new.yaml
refuses 'no finding has this number or key' old.yaml --finding 9
refuses 'no finding has this number or key' old.yaml --accept 0
refuses 'LETTER=VALUE' old.yaml --answer Z=1
refuses 'from 1s to 24h' old.yaml --answer A=0s
refuses 'from 1 to 1024' old.yaml --jobs 0
refuses 'it is not what' old.yaml --since one.json
refuses 'does not know' old.yaml --since later.json
refuses 'lacks' old.yaml --since damaged.json
refuses 'two outputs' old.yaml --json - --html -
refuses one.json one.json --json one.json
grep -q orrery-inventory one.json || fail 'the export was replaced'
