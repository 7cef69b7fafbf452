#!/usr/bin/env bash
# Tests that `scale: auto` goes on to the exact run wherever its estimate cannot decide, and that
# the program's table of trust is that of the stored evidence.
# To draw the evidence again: python3 -B tests/lib/tools/scale_evidence.py draw
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 0 "$PYTHON" -B tests/lib/tools/scale_evidence.py check
expect_exit 0 "$PYTHON" -B tests/lib/tools/scale_evidence.py verdicts night-0..1 pool-10 mixed-100..102 --orrery "$orrery"
cd "$scratch" || exit 1

# The exact run loses ledger records, and the estimate has simulated none of them.
cat >loss.yaml <<'END'
scale: auto
estimate-scale: 256
networks: {lan: 10Gbit/s}
nodes: {hq: &node {memory: 4GiB, nics: [lan], disks: [1TiB]}, dr: *node}
vms:
  db: {node: hq, memory: 1GiB, disks: [8GiB], guest: {ledgers: [{every: 1s}]}, replica: {to: dr, every: 30s, first-copy: done},
       failover: {boot-time: 0s}}
timeline:
  - {at: 50s, fault: {machine: hq, crash: true}}
  - {at: 60s, fail-over: {vm: db, how: unplanned}, as: rescue}
expect: [rescue.lost-records == 0]
END
holds() { # FILE CONDITION
    jq -e "$2" "$1" >/dev/null || fail "$1 lacks: $2"
}
expect_exit 1 "$orrery" run loss.yaml --scale 1 --json exact.json
hash=$(jq .run_hash exact.json)
is_exact=".decided_by == \"exact\" and .scaled == null and .run_hash == $hash"

# The estimate comes first, and every output is then that of the exact run.
expect_exit 1 "$orrery" run loss.yaml --json run.json --html run.html --record run.orr
expect_said 'estimate at the scale 256' && expect_said 'of CPU time' && expect_said '--seed 1 --scale 1'
holds run.json "$is_exact"
! grep -q 'were divided' run.html || fail 'the page is that of the estimate'
expect_exit 1 "$orrery" run run.orr --json again.json
holds again.json ".run_hash == $hash"
"$orrery" run loss.yaml --record /dev/fd/3 3>&1 >/dev/null 2>&1 | cat >piped.orr
cmp -s piped.orr <("$orrery" run loss.yaml --record plain.orr &>/dev/null; cat plain.orr) || fail 'a pipe gets another recording'
expect_exit 0 "$orrery" explain loss.yaml
! grep -q 'scaled' out || fail 'explain tells of the estimate'
expect_exit 1 "$orrery" run loss.yaml --pcap captures

# Over the limit the verdict is unknown, and the recording repeats the estimate.
expect_exit 4 "$orrery" run loss.yaml --set exact-limit=0s --json run.json --record run.orr
expect_said 'exact-limit' && expect_said '--set exact-limit=0s --scale 1'
holds run.json '.decided_by == "estimate" and .scaled.by == 256'
expect_exit 4 "$orrery" run run.orr --json again.json
holds again.json ".run_hash == $(jq .run_hash run.json)"

# The estimate decides if, and only if, it trusts the figure and is far enough from the limit.
decides() { # EXPECTATION METRIC IS-FAR OPTION...
    sed "s/^expect:.*/expect: [$1]/" loss.yaml >asked.yaml
    "$orrery" run asked.yaml --scale 256 --json scaled.json "${@:4}" >/dev/null
    local trusted
    trusted=$(jq "any(.estimates.figures[]; .metric == \"$2\" and .trusted)" scaled.json)
    expect_exit 0 "$orrery" run asked.yaml --json run.json "${@:4}"
    holds run.json "(.decided_by == \"estimate\") == ($trusted and $3)"
}
decides 'db.state == running' db.state true --set 'timeline=[]' --set end.at=1min
holds run.json '.decided_by == "estimate"'
decides 'db.state == running' db.state true
decides 'rescue.downtime < 1h' rescue.downtime_ns true
decides "rescue.downtime <= $(jq '.metrics["rescue.downtime_ns"]' exact.json)ns" rescue.downtime_ns false

# A pause that has waited for time-outs of TCP proves no breach, because the exact run may lack them.
expect_exit 4 "$orrery" run "$root/tests/data/scale/time-out-in-pause.yaml" --scale auto \
    --set estimate-scale=32 --set exact-limit=0s
expect_said 'too close to call'

# Nor does a short pause beside lost frames prove a pass, because the exact run may have a time-out.
expect_exit 4 "$orrery" run "$root/tests/data/scale/time-out-in-pause.yaml" --scale auto \
    --set estimate-scale=32 --set exact-limit=0s --set 'expect=[vm2.away < 500ms]'
expect_said 'too close to call'

# A short run needs no estimate.
sed -i '/^estimate-scale/d' asked.yaml
expect_exit 0 "$orrery" run asked.yaml
! grep -q 'estimate at' out || fail 'a short run begins with an estimate'

# Cells, test suites and sweeps go on in the same way.
printf "extends: loss.yaml\nvary: {limit: [0s, 10min]}\nexact-limit: \$limit\n" >cells.yaml
expect_exit 1 "$orrery" run cells.yaml --json cells.json
holds cells.json ".cells[0].verdict == \"unknown\" and (.cells[1].report | $is_exact)"
expect_exit 1 "$orrery" test loss.yaml --json suite.json --junit suite.xml --artifacts kept
holds suite.json ".runs[0] | $is_exact"
holds kept/*/report.json "$is_exact"
grep -q '<failure' suite.xml || fail 'JUnit has no failure'
cat >sweep.yaml <<'END'
scale: auto
estimate-scale: 4
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms: {web: {node: node1, memory: 8MiB}}
timeline: [{at: 1s, live-migrate: {vm: web, to: node2}, as: move}]
sweep: {at: each move.step, fault: {link: node2/lan, down: true, for: 100ms}}
expect: [web.state == running]
END
expect_exit 0 "$orrery" run sweep.yaml --scale 1 --json exact.json
is_exact=".decided_by == \"exact\" and .run_hash == $(jq .run_hash exact.json)"
expect_exit 0 "$orrery" run sweep.yaml --json run.json
holds run.json "$is_exact"
expect_exit 0 "$orrery" test sweep.yaml --json suite.json
holds suite.json ".runs[0] | $is_exact"
expect_exit 4 "$orrery" run sweep.yaml --set exact-limit=0s && expect_said '--scale 1'

# Auto counts the page writes that are events, and only those.
cat >pages.yaml <<'END'
scale: auto
nodes: {hv: {memory: 64GiB}}
vms:
  app1..app4:
    node: hv
    memory: 8GiB
    dynamic-memory: {minimum: 2GiB}
    guest: {demand: 6GiB, dirty: {rate: 40MB/s, working-set: 1GiB}}
end: {at: 2h}
END
expect_exit 0 "$orrery" run pages.yaml --events --json run.json
holds run.json '.scaled == null'
grep -qE '^events  [0-9]{1,5} ran' out || fail "guests with dynamic memory cost events: $(grep '^events' out)"
sed -i 's/working-set: 1GiB/&, phases: [{at: 1h, for: 1h, rate: 80MB\/s}]/' pages.yaml
"$orrery" run pages.yaml --set exact-limit=0s --json run.json >out 2>&1
holds run.json '.scaled.by > 1'
