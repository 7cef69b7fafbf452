#!/usr/bin/env bash
# Tests the rules of Proxmox VE clusters, what they refuse, and what their reports say.
# shellcheck disable=SC2016 # the backquotes are the report's
. "${0%/*}/../lib/tools/script-test.sh"

lab=scenarios/proxmox/worlds/lab.yaml
expect_exit 0 "$orrery" test scenarios/proxmox

expect_exit 0 "$orrery" run scenarios/proxmox/overfill.yaml --verbose
expect_said 'would have overfilled pve2 with db'
expect_said 'the defaults of Proxmox VE applied'
expect_said 'proxmox the first node is the HA master'
! grep -qi windows "$scratch/out" || fail "the report of a Proxmox VE cluster speaks of Windows"
expect_exit 0 "$orrery" run scenarios/proxmox/host-crashes.yaml
! grep -q overfilled "$scratch/out" || fail "a node with room is said to be overfilled"

# A resolved scenario has the same hash.
hash_of() { "$orrery" run "$@" | sed -n 's/.* hash //p'; }
for name in without-ha node-affinity resource-affinity; do
    "$orrery" check "scenarios/proxmox/$name.yaml" --resolved >"$scratch/resolved.yaml"
    [[ $(hash_of "$scratch/resolved.yaml") == "$(hash_of "scenarios/proxmox/$name.yaml")" ]] ||
        fail "$name runs differently when it is resolved"
done

refuses() { # WORDS SETTING...
    local words=$1 settings=()
    shift
    for setting; do settings+=(--set "$setting"); done
    "$orrery" check "$lab" "${settings[@]}" >"$scratch/errors" 2>&1 && fail "$* is accepted"
    grep -qF -- "$words" "$scratch/errors" || fail "$* is not refused with: $words"
}
rules=clusters.lab.ha.rules
refuses 'needs at least two resources' "$rules=[{resources: db, affinity: positive}]"
refuses 'either `nodes`' "$rules=[{resources: db}]"
refuses 'is not a node of' "$rules=[{resources: db, nodes: {dns: 1}}]"
refuses 'from 0 to 1000' "$rules=[{resources: db, nodes: {pve1: high}}]"
refuses 'is not an HA resource' "$rules=[{resources: db, nodes: {pve1: 1}}]" vms.db.ha=ignored
refuses 'a positive rule keeps it' \
    "$rules=[{resources: [db, web], affinity: positive}, {resources: [db, web], affinity: negative}]"
refuses 'is in another rule' "$rules=[{resources: db, nodes: {pve1: 1}}, {resources: db, nodes: {pve2: 1}}]"
refuses 'different priorities' \
    "$rules=[{resources: db, nodes: {pve1: 1, pve2: 2}}, {resources: [db, web], affinity: negative}]"
refuses 'too few nodes' \
    "$rules=[{resources: [db, web], nodes: {pve1: 1}}, {resources: [db, web], affinity: negative}]"
for order in evict force-quorum; do
    refuses 'cannot change the voters' 'clients.qnetd={nics: [lan]}' clusters.lab.witness=qnetd "timeline=[{at: 1s, $order: pve2}]"
done
refuses 'use `ha.shutdown-policy`' clusters.lab.on-shutdown=migrate
refuses 'preferred-owners: not possible' 'vms.db.failover.preferred-owners=[pve1]'
refuses 'job needs another node' 'nodes.far={memory: 256MiB, nics: [lan], disks: [1GiB]}' 'nodes.pve1..pve3.disks=[1GiB]' \
    'vms.db={node: pve3, memory: 4MiB, disks: [4MiB], replica: {to: far}}'
refuses '`ha` needs' clusters.lab.version=2022 vms.db.ha=stopped

# Each cluster migrates by its own policy and limit, and a VM without HA stays in a drain.
cat >"$scratch/both.yaml" <<END
extends: $root/$lab
nodes:
  hv1..hv2: {memory: 256MiB, nics: [lan]}
clusters:
  annex: {nodes: hv*, version: 2022}
vms:
  erp: {cluster: annex, node: hv1, memory: 4MiB}
  app1..app4: {cluster: lab, node: pve3, memory: 16MiB}
timeline:
  - {at: 5s, drain: pve3, as: empty}
  - {at: 5s, live-migrate: {vm: erp, to: hv2}}
end: {at: 20s}
END
both=$(hash_of "$scratch/both.yaml")
[[ $(hash_of "$scratch/both.yaml" --set clusters.lab.policy=proxmox --set clusters.annex.policy=hyper-v) == "$both" ]] ||
    fail "the two clusters do not have the policies of their versions"
for setting in lab.policy=hyper-v annex.policy=proxmox; do
    [[ $(hash_of "$scratch/both.yaml" --set "clusters.$setting") != "$both" ]] || fail "$setting has no effect"
done
expect_exit 0 "$orrery" run "$scratch/both.yaml" \
    --set 'expect=[empty-app4.start < 5100ms and empty-db.start > 5100ms]'
expect_said 'Windows Server 2022 and Proxmox VE'
expect_exit 0 "$orrery" run "$scratch/both.yaml" --set vms.web.ha=ignored \
    --set 'expect=[empty.outcome == failed and web.node == pve3]'
expect_said 'web; maintenance moves only HA resources'
