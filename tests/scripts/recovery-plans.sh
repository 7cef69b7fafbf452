#!/usr/bin/env bash
# Tests the order `recover`, its report, and the check of its plan by `orrery validate`.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1
plan=$root/scenarios/replica/recovery-plan.yaml
site='{at: 50s, fault: {machine: [hv1, hv2, array], crash: true}}'
array='{at: 50s, fault: {machine: array, crash: true}}'

says() { # TEXT, which may be wrapped
    tr -s ' \n' ' ' <out | grep -qF -- "$1" || fail "the report lacks '$1': $(<out)"
}

recover() { # STATUS FAULT PLAN EXPECTATIONS [OPTION...]
    expect_exit "$1" "$orrery" run "$plan" --set "timeline=[${2:+$2, }{at: 3min, recover: {$3}, as: plan}]" \
        --set "expect=[$4]" "${@:5}"
}

# 130 s until the decision, boots of 20 s, 40 s and 10 s, and a minute by hand. Each group also waits
# 10 s for an answer of the first site.
expect_exit 0 "$orrery" run "$plan" --set 'expect=[plan.downtime > 289s, plan.downtime < 295s, plan.lost > 10s]' --json plan.json
says 'the recovery had 4 VMs back after 4 min'
says '2 data 1 of 1'
python3 - <<'PYTHON' || fail 'the JSON report has the groups wrong'
import json
first, second, third = json.load(open("plan.json"))["recoveries"][0]["groups"]
assert second["began_ns"] == first["ended_ns"] and third["began_ns"] == second["ended_ns"] + 60 * 10**9
assert [vm["host"] for vm in third["vms"]] == ["branch"] * 2 and second["vms"][0]["lost_ns"] > 0
PYTHON

# Without groups the order follows `start-after`. If only the array is lost, the VMs are turned off first.
recover 0 "$site" 'how: unplanned' 'plan.recovered == 4, plan.downtime > 229s, plan.downtime < 235s'
# Writes are lost from the cut at 30 s until the array is lost, and not until the VM stops.
recover 0 "$array" 'how: unplanned' 'plan.outcome == succeeded, plan.downtime > 200s, each(vms/*.node == branch), plan.lost == 20s +- 10%'
says 'It first turned off db, dc, web1 and web2'

# A VM that is unharmed is not turned off, even if the plan names it.
recover 0 '' 'how: unplanned, groups: [dc]' 'plan.outcome == failed, dc.restarts == 0, dc.state == running'
says 'still running'

recover 0 '' 'how: planned' 'plan.outcome == succeeded, plan.lost == 0s, db.ledger.missing == 0, each(vms/*.node == branch)'
recover 0 '' 'how: test, for: 10s' 'plan.outcome == succeeded, plan.recovered == 4, plan.downtime > 70s, each(vms/*.restarts == 0)'

# A limit does not hold for a plan that has left a VM behind.
big=(--set vms.db.memory=6GiB --set nodes.branch.memory=4GiB)
recover 0 "$site" 'how: unplanned' 'plan.outcome == failed, plan.failed == 1, plan.recovered == 3, db.state == lost' "${big[@]}"
says 'db did not start'
says 'web1 ran without db, which it needs'
recover 4 "$site" 'how: unplanned' 'plan.downtime < 1h' "${big[@]}"
recover 0 "$site" 'how: unplanned, on-failure: stop' 'plan.failed == 3, plan.recovered == 1, db.state == lost, each(web*.state == lost)' "${big[@]}"
says 'The plan did not get to web1 and web2'
recover 0 "$site" 'how: unplanned, timeout: 30s' 'plan.outcome == failed, plan.cause == time-limit'
recover 0 "$site" 'how: unplanned, wait: fixed, groups: [{vms: db, then: 5s}, web1]' 'plan.recovered == 2, dc.state == lost, web2.state == lost'
says 'Group 2 began'
says 'The plan omits the replicas of dc and web2'

recover 2 "$site" 'how: unplanned, groups: [db, [dc, db]]' ''
says "'db' is in the plan already"
recover 2 "$site" 'how: planned, for: 1min' ''

expect_exit 0 "$orrery" validate "$plan" --only replica.plan --strict
expect_exit 1 "$orrery" validate "$plan" --only replica.plan "${big[@]}"
says 'db would find no memory at branch when group 2 starts'
expect_exit 1 "$orrery" validate "$plan" --only replica.plan --set 'timeline=[{at: 1s, recover: {how: test, groups: [db, dc]}, as: plan}]'
says 'db would start before dc'

# Under Proxmox VE the plan waits for HA, or moves the guest to its copy.
cat >jobs.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {pve1..pve3: {memory: 8GiB, nics: [lan], disks: [100GiB]}}
clusters:
  lab: {nodes: pve*, version: proxmox, ha: {rules: [{resources: [db, web], nodes: {pve2: 1, pve3: 1}, strict: true}]}}
vms:
  db: {cluster: lab, node: pve2, memory: 64MiB, disks: [1GiB], guest: {ledgers: [{every: 1s}]}, replica: {to: pve3, every: 1min, first-copy: done}}
  web: {cluster: lab, node: pve3, memory: 64MiB, disks: [1GiB], replica: {to: pve2, every: 1min, first-copy: done}}
end: {when: plan.end, then: 1s}
YAML
for at in 2min 8min; do
    expect_exit 0 "$orrery" run jobs.yaml --set 'expect=[plan.recovered == 1, plan.lost > 10s, plan.downtime < 5min, db.node == pve3]' \
        --set "timeline=[{at: 90s, fault: {machine: pve2, crash: true}}, {at: $at, recover: unplanned, as: plan}]"
    says 'It did not have to recover web'
done
expect_exit 0 "$orrery" run jobs.yaml --set 'timeline=[{at: 90s, recover: planned, as: plan}]' \
    --set 'expect=[plan.outcome == succeeded, plan.lost == 0s, db.node == pve3, web.node == pve2]'
