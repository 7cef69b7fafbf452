#!/usr/bin/env bash
# No output of a search, a merge, a suite or a sweep says PASS unless its results do, and each failure
# of a run is matched to a baseline alone.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1
outputs=(--json r.json --junit r.xml --html r.html)

holds() { # JQ-CONDITION FILE...
    jq -es "$@" >/dev/null || fail "$1 does not hold for ${*:2}"
}

# All outputs of the last search have an obstacle of this kind, whose reason has this text.
expect_obstacle() { # KIND TEXT
    ! grep -q '^PASS' out || fail "$2: the text says PASS"
    grep -q '<p class="word">UNKNOWN' r.html || fail "$2: the page is not UNKNOWN"
    grep -q '<error' r.xml || fail "$2: JUnit has no error"
    for file in out r.html r.xml; do
        grep -qF "$2" $file || fail "$file does not say '$2'"
    done
    holds ".[0] | .status != 0 and any(.results[]; .kind == \"$1\" and .required and .state == \"not-judged\" and (.reason | contains(\"$2\")))" r.json
}

cat >world.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 16MiB, nics: [lan]}}
vms: {web: {node: node1, memory: 256KiB}}
timeline: [{at: 1s, live-migrate: {vm: web, to: node2}, as: move}]
end: {at: 2s}
YAML
expects() { # FILE EXPECTATIONS
    echo "{extends: world.yaml, expect: [$2]}" >"$1"
}
fuzz=("$orrery" fuzz --jobs 1 --recovery 2s)

# ---- what was not judged ----

# This expectation has a value only after a fault.
expects control.yaml '{within: 1h, after: move.outcome == failed, holds: true}'
expect_exit 4 "${fuzz[@]}" control.yaml --runs 20 --faults network "${outputs[@]}"
expect_obstacle run 'the expectation within 1h'
cp r.json control.json
expect_exit 4 "$orrery" merge control.json "${outputs[@]}"
expect_obstacle run 'the expectation within 1h'

# This one has none after some faults. The search passes, and names those plans.
expects some.yaml '{within: 1h, after: move.outcome == succeeded, holds: true}'
expect_exit 0 "${fuzz[@]}" some.yaml --runs 20 --faults network "${outputs[@]}"
plans=$(jq -r '[.scenarios[0].not_judged[].plan] | join(", ")' r.json)
# shellcheck disable=SC2016
holds '.[0] | .scenarios[0].unknown as $n | $n > 1 and ([.results[] | select(.kind == "plan" and .state == "not-judged") | .seen] | add) == $n' r.json
for file in out r.html r.xml; do
    grep -qF "plans $plans were not judged" $file || fail "$file does not name the plans $plans"
done

# ---- signals and shards ----

# A scheduler signals every process of a job, and perhaps the children first.
descendants() { # PROCESS
    for child in $(pgrep -P "$1"); do
        descendants "$child"
        echo "$child"
    done
}
has_grandchild() { # PROCESS
    (($(descendants "$1" | wc -l) > 1))
}
"${fuzz[@]}" world.yaml --faults clock --for 1h "${outputs[@]}" >out &
await has_grandchild $!
# shellcheck disable=SC2046
kill -TERM $(descendants $!) $! 2>/dev/null
wait $!
[[ $? == 143 ]] || fail 'a search that got SIGTERM has another status'
expect_obstacle search 'a signal stopped it'
holds '.[0] | .unfinished and .scenarios[0].findings == []' r.json
cp r.json stopped.json
for file in stopped.json "$root/tests/data/released/stopped-shard-0.5.0.json"; do
    expect_exit 4 "$orrery" merge "$file" "${outputs[@]}"
    expect_obstacle shard 'its search did not finish'
    cp r.json merged.json
    expect_exit 4 "$orrery" merge merged.json
done

# The recipe passes a signal on, and keeps the plans of a file in any state.
shard() { PATH=${orrery%/*}:$PATH SHARD=1 exec "$root/docs/fleet/shard.sh" night "$1" world.yaml "${fuzz[@]:2}" --faults clock "${@:2}"; }
mkdir night && cp "$root/tests/data/released/stopped-shard-0.5.0.json" night/shard-1.json
saved=$(jq .scenarios[0].plans night/shard-1.json)
(shard 1 --runs 2) >out 2>&1 || fail "the recipe fails: $(<out)"
(shard 1 --runs 1) >out 2>&1 || fail "the recipe fails: $(<out)"
(shard 2 --runs 1) >out 2>&1 && fail 'the recipe takes the file of another number of shards'
(shard 1 --no-such-option) >out 2>&1 && fail 'the recipe hides a wrong option'
holds ".[0] | .status == 0 and .scenarios[0].plans == $saved + 3" night/shard-1.json
(shard 1 --for 1h) >out 2>&1 &
await grep -q '"unfinished"' night/shard-1.json
kill -TERM $!
wait $! && fail 'a stopped job succeeds'
holds ".[0] | .status == 143 and .scenarios[0].plans >= $saved + 3" night/shard-1.json

for shard in 1 2 3; do
    "${fuzz[@]}" world.yaml --faults clock --runs 3 --shard $shard/3 --json $shard.json >/dev/null
done
expect_exit 4 "$orrery" merge 1.json 2.json "${outputs[@]}"
expect_obstacle shard 'it is missing'
cp r.json most.json
expect_exit 4 "$orrery" merge most.json
expect_exit 0 "$orrery" merge most.json 3.json
echo '{' >damaged.json
expect_exit 4 "$orrery" merge [123].json damaged.json "${outputs[@]}"
expect_obstacle shard 'the file is damaged'

# ---- several failures ----

baseline() { # SIGNATURE...
    jq -n '{schema: 1, baseline: {}, findings: [$ARGS.positional[] | {scenario: "*", signature: .}]}' --args "$@" >known.json
}
expects two.yaml 'move.outcome == succeeded, web.node == node2'
expect_exit 1 "${fuzz[@]}" two.yaml --runs 12 --faults network "${outputs[@]}"
expect_said 'of its plans: expected web.node == node2'
holds '.[0].scenarios[0].findings | length == 2 and all(.minimal) and .[1].after == [{signature: .[0].signature, count: .[1].count}]' r.json
cp r.json two.json
expect_exit 1 "$orrery" merge two.json
expect_said 'of its plans: expected web.node == node2'
baseline 'move.outcome == succeeded'
expect_exit 1 "${fuzz[@]}" two.yaml --runs 12 --faults network --no-shrink --baseline known.json --junit r.xml
grep -q 'failures="1" errors="0" skipped="1"' r.xml || fail "a known failure hides another: $(<out)"
expect_exit 1 "$orrery" merge two.json --baseline known.json

# A known failure without faults neither ends the search nor passes for one.
expects always.yaml 'web.memory == 0B, move.outcome == succeeded'
baseline 'web.memory == 0B'
expect_exit 1 "${fuzz[@]}" always.yaml --runs 12 --faults network --no-shrink --baseline known.json
expect_said 'it fails even without added faults'
expect_exit 0 "${fuzz[@]}" always.yaml --runs 3 --faults clock --baseline known.json
expect_exit 1 "${fuzz[@]}" always.yaml --json always.json
expect_exit 4 "$orrery" merge always.json --baseline known.json "${outputs[@]}"
expect_obstacle plan 'no plan was run'

# ---- orrery test and sweeps ----

expects many.yaml 'web.memory == 0B, web.node == node1, {within: 1h, after: move.outcome == failed, holds: true}'
expect_exit 1 "$orrery" test many.yaml --json r.json --junit r.xml
"$orrery" test many.yaml --tap >r.tap
for file in out r.xml r.tap; do
    [[ $(grep -oE 'the expectation (web.memory == 0B failed|web.node == node1 failed|within 1h)' $file | sort -u | wc -l) == 3 ]] ||
        fail "$file lacks a result: $(<$file)"
done
holds '.[0].runs[0].results | map(.state) == ["failed", "failed", "not-judged"]' r.json
expect_exit 1 "$orrery" test many.yaml --baseline known.json
baseline 'web.memory == 0B' 'web.node == node1'
expect_exit 4 "$orrery" test many.yaml --baseline known.json
expect_exit 4 "${fuzz[@]}" many.yaml --runs 2 --faults clock --baseline known.json "${outputs[@]}"
expect_obstacle plan 'no plan could be judged in full'

mkdir profiles && echo 'networks: {lan: 1Gbit/s}' >profiles/lan.yaml
expect_exit 4 "$orrery" test profiles --junit r.xml --tap
expect_said 'not ok 2 - the command was not judged'
grep -q '<error' r.xml || fail 'a suite without a scenario passes in JUnit'

echo '{extends: world.yaml, sweep: {at: each move.step, fault: {machine: node2, crash: true}}, end: {at: 500ms}}' >pointless.yaml
expect_exit 4 "$orrery" run pointless.yaml --json r.json
! grep -q ^PASS out || fail 'a sweep without a point says PASS'
holds '.[0] | .verdict == "unknown" and any(.results[]; .reason == "the sweep found no point")' r.json

# ---- a failed expectation does not hide what the plan's ending finds ----

if has_program "${orrery%/*}/planted/orrery"; then
    cat >lone.yaml <<'YAML'
nodes: {node1: {memory: 64MiB}}
vms: {web: {node: node1, memory: 4MiB, starts-with-node: true, dynamic-memory: {minimum: 2MiB, maximum: 8MiB}}}
timeline: [{at: 1s, set-memory: {vm: web, maximum: 16MiB}}]
end: {at: 3s}
expect: [web.memory == 0B]
YAML
    ORRERY_PLANT=limits_not_stored expect_exit 5 "${orrery%/*}/planted/orrery" "${fuzz[@]:1}" lone.yaml \
        --faults clock --runs 6 --no-shrink --baseline known.json --json r.json
    holds '.[0].scenarios[0] | .plans == 6 and (.findings | map(.type) == ["expectation", "oracle"])' r.json
fi
