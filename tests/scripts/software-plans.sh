#!/usr/bin/env bash
# Commands in several guests, repairs, start limits, and the plans that use them.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml
service=vms.db.guest.services.store
adds='add: "add {value}", list: list'
work() { # KEYS
    echo "{when: db.ready, as: w, workload: {vm: db, servers: [db, other], every: 50ms, for: 1s, checkup-timeout: 8s, $1}}"
}

# ---- `exec` in several VMs. A tick is 10 ms. ----
expect_run 0 '{at: 1s, as: e, exec: {vm: "*", run: print 7}}' 'e.status == 0, e.value == 7'
expect_said 'e began in db and other'
expect_run 0 '{at: 1s, as: e, exec: {vm: [db, other], run: "if {name} db print 1|exit 3"}}' 'e.status == 3'
expect_said "the status is that of other; its output ends with 'db: 1"
expect_run 4 '{at: 1s, as: e, exec: {vm: [db, other], run: "if {name} db print 1|print 2"}}' 'e.value > 0'
expect_run 0 '{at: 1s, as: e, exec: {vm: [db, other], run: "if {name} db hang|exit 0", timeout: 1s}, outcome: failed}' 'e.end == 2s'
expect_said 'killed at its timeout'
expect_run 0 '{at: 1s, exec: {vm: [db, other], run: "print {name}"}}, {output: {vm: other, has: other}, as: e, exec: {vm: db, run: exit 0}}' 'e.status == 0'
expect_run 2 '{at: 1s, exec: {vm: [db, node1], run: exit 0}}' db.ready

# ---- a repair is repeated, also after a power cut; without it there is no checkup ----
expect_run 0 '{at: 1s, as: e, exec: {vm: db, run: "after 250 exit 0|exit 1", repairs: true, timeout: 9s}}' 'e.status == 0, e.end > 3s, e.end < 4s'
expect_run 0 '{at: 2s, as: e, exec: {vm: db, run: "after 190 hang|exit 0", repairs: true, timeout: 9s}},
    {at: 2500ms, fault: {machine: db, reboot: true, for: 1s}}' 'e.status == 0, e.end > 3s'
broken=$(work 'add: "after 90 exit 1|add {value}", list: list, checkup: full')
expect_run 0 "$broken, {at: 1s, as: e, exec: {vm: db, run: exit 1, repairs: true, timeout: 2s}, outcome: failed}" 'e.end == 3s'
expect_said 'the repair e has not succeeded'

# ---- the start limit: the workload's commands make the service end ----
stutter='{at: 300ms, fault: {machine: other, stutter: 1us, for: 100ms}}'
while IFS='#' read -r status command items; do
    expect_run "$status" "$(work "add: \"if {server} db $command|add {value}\", list: print 1"), $items" 'db.ready, w.lost > 0' --set $service.start-limit=3
    ((status == 0)) || expect_said 'the service store of db ended 3 times'
done <<END
5#after 50 die 1#$stutter
0#after 50 die 1#
0#die 1#$stutter
0#after 50 die 0#$stutter
0#after 50 die 1#$stutter, {at: 3s, exec: {vm: db, run: exit 0}}
0#after 50 die {value}#$stutter
END
# A sync is no fault, and explains no signal.
expect_run 5 "{at: 500ms, exec: {vm: db, run: sync}}, $(work 'add: "after 90 die 137|add {value}", list: list')" db.ready
expect_said 'died of SIGKILL'

# ---- a full checkup waits for a server that rejoins ----
expect_run 0 "$(work 'add: "if {server} db add {value}|hang", timeout: 500ms, checkup: full, list: "if {server} db list|after 280 list|exit 1"'), $stutter" \
    'w.lost == 0' --set timeline.0.workload.checkup-timeout=20s
! grep -q 'not judged' out || fail "a server that rejoins: $(<out)"

# The user's client runs on for it. The commands of a second workload report in the client's place.
reads() { # SERVER TYPE
    printf 'say'
    printf ' {\\"process\\": {value}, \\"server\\": \\"'"$1"'\\", \\"type\\": \\"%s\\", \\"f\\": \\"read\\", \\"value\\": null}\\n' invoke "$2"
}
expect_run 0 "$(work 'run: hang, checkup: full'), $stutter, {when: db.ready, workload: {vm: db, servers: [db, other], for: 4s, every: 100ms,
    checkup: none, list: list, add: \"if {server} db $(reads db ok)|after 200 $(reads other ok)|after 30 exit 0|$(reads other ok)\"}}" 'w.end > 2s, w.end < 2500ms, workload2.lost > 0'
! grep -q 'not judged' out || fail "a server that the client asks again later: $(<out)"

# ---- a search names a plan that has left a server unjudged ----
echo "{extends: world.yaml, timeline: [$(work 'add: "add {value}", list: "if {server} db list|exit 1"')], end: {when: w.end}}" >standby.yaml
expect_exit 0 "$orrery" fuzz standby.yaml --jobs 1 --runs 2 --faults network
plan=$(sed -n 's/.*other, which answers no reads (see --plan \([0-9]*\))$/\1/p' out)
"$orrery" fuzz standby.yaml --faults network --plan "$plan" >plan.yaml 2>progress || fail "no plan is named: $(<out)"
expect_exit 0 "$orrery" run plan.yaml
expect_said 'answered no read'

# ---- the full checkup of a search gets its time also in the run without faults ----
late='add: "after 400 add {value}|after 90 exit 1|add {value}", list: list'
for end in 'at: 3s' 'when: w.end, at-most: 3s'; do
    echo "{extends: world.yaml, timeline: [$(work "$late")], end: {$end}, expect: [w.lost == 0]}" >short.yaml
    expect_exit 0 "$orrery" run short.yaml --set timeline.w.workload.servers=db
    expect_exit 0 "$orrery" fuzz short.yaml --set timeline.w.workload.servers=db --jobs 1 --runs 2 --faults clock
done

# ---- offered commands are mixed with faults, and shrunk ----
echo "{extends: world.yaml, timeline: [$(work "$adds")], end: {when: w.end}, expect: [w.invented == 0]}" >it.yaml
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 40 --fail-fast --set 'accept=[wrong-answers/w/lost]' \
    --set "$service.offers=[exit 1, {run: print, undo: add 999}]"
expect_said 'shrinks to 1 fault'
expect_said 'run: add 999, timeout: 2min, repairs: true'
expect_exit 1 "$orrery" run findings/*/minimal.yaml
expect_exit 2 "$orrery" run it.yaml --set "$service.offers=[{run: a, undo: ' '}]"
expect_said 'undo: it is empty'

# ---- plans that repeat a finding are left out, whatever the jobs; the others keep their numbers ----
sed -i 's/w.invented/w.lost/; s/\[db, other\]/db/' it.yaml
disks=(--set 'nodes.node1..node2.disks=[1GiB]' --set 'vms.db.disks=[64MiB]' --faults machine)
for jobs in 1 3; do
    rm -rf findings
    expect_exit 1 "$orrery" fuzz it.yaml --jobs $jobs --runs 60 --no-shrink --verbose --json $jobs.json "${disks[@]}"
done
expect_said 'so the plan was left out'
expect_said 'the start was settled'
expect_exit 0 jq -e '.scenarios[0] | .plans == 60 and .tried[0].plans > 60 and .failed < 20' 1.json
counts='.scenarios[0] | [.failed, .tried, .coverage]'
[[ $(jq -c "$counts" 1.json) == "$(jq -c "$counts" 3.json)" ]] || fail 'the plans depend on the jobs'
