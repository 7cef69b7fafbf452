#!/usr/bin/env bash
# Tests `orrery validate`: exit statuses, the three outputs, nodes without a cluster, and wrong input.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1
file='<b>&.yaml'
cat >"$file" <<'END'
vary: {cpu: [intel/nehalem, amd/zen]}
networks: {lan: 1Gbit/s}
nodes:
  a1..a2: {memory: 1GiB, nics: [lan]}
  b: {memory: 1GiB, nics: [lan], cpu: $cpu}
END

expect_exit 0 "$orrery" validate "$file" --verbose --json first.json
expect_said "lan is a single point of failure"
expect_said "no cpu is given"
expect_said "host, cluster, migration"
expect_exit 1 "$orrery" validate "$file" --strict --json -
cmp -s out first.json || fail "the same file gave another report"
expect_exit 1 "$orrery" validate "$file" --cell cpu=amd/zen
expect_said "one maker"
expect_said "1 failed (with 2 findings)"
expect_exit 0 "$orrery" validate "$file" --cell cpu=amd/zen --nodes 'a1, a2'
expect_said "a1 and a2 must not fail"

expect_exit 1 "$orrery" validate "$file" --set 'clusters.c={nodes: a*, witness: "<i>/w"}' \
    --quiet --json refused.json --html refused.html
expect_silent
python3 - <<'END' || fail "the JSON or the page is wrong"
import json
import xml.etree.ElementTree as xml

report = json.load(open("refused.json"))
results = {check["name"]: check["result"] for check in report["checks"]}
assert report["result"] == results["setup.order"] == "fail"
assert (results["network.reach"], results["system.quorum"]) == ("pass", "skipped")
assert [nic["nic"] for nic in report["inventory"]["nics"]] == ["a1/lan", "a2/lan"]
text = "".join(xml.parse("refused.html").getroot().itertext())
assert "<b>&.yaml" in text and "before '<i>/w' exists" in text
END

echo 'name: nothing' >empty.yaml
expect_exit 4 "$orrery" validate empty.yaml
expect_exit 2 "$orrery" validate "$file" --set nodes.b.memroy=1GiB
expect_said "did you mean 'memory'"
expect_exit 2 "$orrery" validate "$file" --cell cpu=z80
expect_exit 2 "$orrery" validate "$file" --html "./$file"
expect_exit 2 "$orrery" validate "$file" --json no/such/folder.json
expect_exit 2 "$orrery" validate "$file" --only net
expect_exit 0 "$orrery" validate "$file" --only network --cell cpu=amd/zen
expect_exit 2 "$orrery" validate "$file" --jobs 0
expect_exit 2 "$orrery" validate missing.yaml
expect_exit 2 "$orrery" validate

# Each cluster is tried without the others, and its findings name its own nodes and VMs.
cat >"$scratch/two.yaml" <<END
networks: {lan: 10Gbit/s}
nodes: {a1..a3: {memory: 1GiB, nics: [lan]}, b1..b2: {memory: 1GiB, nics: [lan]}, b3: {memory: 2GiB, nics: [lan]}}
clusters: {a: {nodes: [a1, a2, a3]}, b: {nodes: [b1, b2, b3]}}
vms: {web1..web3: {cluster: a, memory: 256MiB}, db1..db2: {cluster: b, node: b1..b2, memory: 600MiB}, erp: {cluster: b, node: b3, memory: 600MiB}}
END
expect_exit 1 "$orrery" validate "$scratch/two.yaml" --only system.spare-memory
expect_said "erp stayed down after b3 crashed"
grep -qE '^a +more VMs +3 of ' "$scratch/out" || fail 'the margins lack the room of the sound cluster'

# A small share of writes counts in full.
cat >"$scratch/rare.yaml" <<END
networks: {lan: 10Gbit/s, far: 1Gbit/s}
lines: {wan: {between: [lan, far], rate: 512kbit/s}}
nodes: {hq: {memory: 1GiB, nics: [lan], disks: [1TiB]}, dr: {memory: 1GiB, nics: [far], disks: [1TiB]}}
vms: {db: {node: hq, memory: 16MiB, disks: [8GiB], guest: {io: [{rate: 10000/s, size: 128KiB, writes: 0.01%}]}, replica: {to: dr, first-copy: done}}}
END
expect_exit 1 "$orrery" validate "$scratch/rare.yaml" --only replica.line --jobs 1
expect_said 'changes of 1.05 Mbit/s'

# Of many voters, the check of quorum crashes one. If few of many hosts vote, it still finds each that matters.
cat >"$scratch/many.yaml" <<'END'
networks: {lan: 10Gbit/s}
nodes: {n1..n18: {memory: 1GiB, nics: [lan]}}
clusters: {big: {nodes: n*}}
END
expect_exit 0 "$orrery" validate "$scratch/many.yaml" --only system.quorum
expect_said 'one of the many'
expect_exit 1 "$orrery" validate "$scratch/many.yaml" --only system.quorum --set "clusters.big.no-vote=[$(seq -s, -f n%g 16)]" \
    --set clusters.big.quorum=static
expect_said n18
