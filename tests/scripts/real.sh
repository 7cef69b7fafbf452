#!/bin/bash
# Tests --real: a drain between processes, its recording, a session, and unsupported features.
. "${0%/*}/../lib/tools/script-test.sh"

expect_exit 2 "$orrery" run scenarios/bench/tcp-1g-ppp.yaml --real
expect_said "cannot run the action \`tcp-bulk\`"
expect_exit 2 "$orrery" session tests/data/real/move.yaml --real --record "$scratch/no.orr"
expect_said '--record runs it all again'

unshare --user --map-root-user --net --pid --fork true 2>/dev/null || skip "namespaces are forbidden"
recording=$scratch/drain.orr
expect_exit 0 "$orrery" run tests/data/real/drain.yaml --real --compare --record "$recording" --html "$scratch/drain.html"
grep -qE '^compare ([0-9]+) of \1 outcomes are the same' "$scratch/out" || fail "outcomes differ: $(grep 'differs$' "$scratch/out")"
expect_said 'not compared: who is leader'
for said in 'node1 was drained' 'oracles could not judge' 'busy: not measured' 'traffic is not measured'; do
    grep -q "$said" "$scratch/drain.html" || fail "the page does not say '$said'"
done

# --compare reports different verdicts. The expectation excludes exactly the simulated time, so only
# the real run passes.
cat >"$scratch/move.yaml" <<'END'
networks: {lan: 1Gbit/s}
nodes: {a1..a2: {memory: 1GiB, nics: [lan]}}
vms: {web: {node: a1, memory: 64KiB}}
timeline: [{at: 100ms, live-migrate: {vm: web, to: a2}, as: move}]
end: {when: move.end, at-most: 2min}
END
took=$("$orrery" run "$scratch/move.yaml" --json - | sed -n 's/.*"move.total-time_ns": \([0-9]*\).*/\1/p')
expect_exit 1 "$orrery" run "$scratch/move.yaml" --set "expect=[move.total-time != ${took}ns]" --real --compare
expect_said 'have different verdicts'

# The recording can be read like any other, but commands say that its run cannot be repeated.
expect_exit 0 "$orrery" explain "$recording"
expect_said 'drain node1'
expect_exit 0 "$orrery" run "$recording"
expect_said 'recorded from real processes'
expect_exit 2 "$orrery" diff tests/data/real/drain.yaml "$recording"
expect_said 'recorded from real processes'
if has_program "$B/orrery-viz"; then
    expect_exit 0 "$B/orrery-viz" "$recording" --contact-sheet "$scratch/drain.png"
fi

# The cluster may have committed what a member had proposed before it crashed, so the next member is
# asked. The run waits for the result, because the time of the election differs from run to run.
expect_exit 0 "$orrery" run tests/data/real/power-in-doubt.yaml --real

# A metric that a real run does not measure is unknown, not 0.
sed 's/^expect: .*/expect: [lan.drops == 0, move.timeouts == 0]/' tests/data/real/move.yaml >"$scratch/counts.yaml"
"$orrery" run "$scratch/counts.yaml" --real >"$scratch/out" 2>&1
[[ $(grep -cE '^expect .* unknown ' "$scratch/out") -eq 2 ]] || fail "counts that are not known: $(cat "$scratch/out")"

# The oracle `fences` sees the writes of a real controller, here those of a saved state.
cat >"$scratch/lun.yaml" <<'END'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {a: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}}}}
nodes: {node1..node2: {memory: 32MiB, nics: [lan]}}
vms: {web: {node: node1, memory: 256KiB, disks: [{size: 2MiB, place: array/a}]}}
timeline: [{at: 100ms, quick-migrate: {vm: web, to: node2}, as: move}]
end: {when: move.end, at-most: 2min}
END
expect_exit 0 "$orrery" run "$scratch/lun.yaml" --real --json "$scratch/lun.json"
expect_exit 0 jq -e '.oracles[] | select(.name == "fences") | .judged > 0' "$scratch/lun.json"

# In a session, a node that reboots must learn of the orders that it has missed.
cat >"$scratch/pair.yaml" <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan], disks: [1GiB]}}
vms: {web: {node: node1, memory: 4MiB}, db: {node: node2, memory: 4MiB, disks: [16MiB]}}
END
"$orrery" session "$scratch/pair.yaml" --real --socket "$scratch/s" --save "$scratch/saved.yaml" >/dev/null &
await listens_at "$scratch/s"
ctl() { expect_exit "$1" "$orrery" ctl "$scratch/s" "${@:2}"; }
ctl 0 'do' 'fault: {machine: node2, reboot: true}'
ctl 0 'do' '{power: {machine: db, do: power-on}, as: boot}'
ctl 0 run until=boot.end limit=1min
ctl 0 'do' 'drain: node1'
ctl 0 run until=drain1.end limit=1min
ctl 0 get web.node
expect_said node2
ctl 2 'do' 'snapshot: db'
expect_said 'needs a replay'
ctl 2 'do' 'fault: {link: node1/lan, delay: 5ms}'
expect_said "cannot run the fault \`delay\`"
ctl 0 finish
wait $! || fail "the session exits with $?"
expect_exit 0 "$orrery" run "$scratch/saved.yaml" --until 1ms
grep -q 'drain: node1' "$scratch/saved.yaml" || fail "the saved scenario lacks the drain"
