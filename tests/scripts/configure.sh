#!/usr/bin/env bash
# `configure` and the session's request `set`: the model acts on each changed setting, and what cannot change is refused.
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip "there is no program"
cd "$scratch" || exit 1
cp "$root"/tests/data/configure/*.yaml .

for file in *.yaml; do
    [[ $file != base.yaml ]] || continue
    expect_exit 0 "$orrery" run "$file"
    if grep -q '^  - .*configure:' "$file"; then
        grep -v '^  - .*configure:' "$file" | sed 's/^timeline:$/timeline:\n  - {at: 1s, reseed: {seed: 1}}/' >unchanged.yml
        ! "$orrery" run unchanged.yml >out 2>&1 || fail "$file passes without its changes"
    fi
done
expect_exit 0 "$orrery" run end-test.yaml
expect_said 'the first copy of db, ordered at 80 s'
expect_exit 0 "$orrery" run owners.yaml --scale 2 --set 'accept=[doubtful-estimate]' # No outcome of a scaled run with a fault is trusted.

# A sentence has the settings that held at its event, and a value that was set is no default.
tell() { # TIMELINE OPTION...; leaves the report in one line of `out`
    "$orrery" run base.yaml --verbose --set end.at=8min --set "timeline=[$1]" "${@:2}" 2>&1 | tr -s ' \n' ' ' >out
}
windows=(--set clusters.prod.version=2022)
crash='{at: 20s, fault: {machine: hv1, crash: true}}'
shorten='configure: {part: prod, set: {isolation: 30s}}'
tell "$crash, {at: 7min, $shorten}" "${windows[@]}"
expect_said "4 min of app's downtime is \`isolation\`"
tell "$crash, {at: 10s, $shorten}" "${windows[@]}"
expect_said "downtime is \`heartbeat.threshold\`"
! grep -q "downtime is .isolation" out || fail 'a configured value is called a default'
tell "{at: 20s, fault: {machine: hv1, service-crash: true}}, {at: 7min, $shorten}" "${windows[@]}"
expect_said 'could run on without it for 4 min'
tell '{at: 40s, fault: {machine: hv*, crash: true}}, {at: 50s, fail-over: {vm: db, to: replica, how: unplanned}, as: rescue},
    {at: 2min, configure: {part: db, set: {replica.every: 30s}}}' \
    --set 'vms.db.guest={ledgers: [{every: 1s}]}' --set 'expect=[rescue.lost < 2min]'
expect_said 'the replica of db is up to 15 min old'

# A VM that stays down for its devices is not said to lack a possible owner.
tell "{at: 10s, configure: {part: web, set: {devices-on: [hv1]}}}, $crash"
expect_said "hv2 lacks the VM's devices or local files"

while IFS='|' read -r change error; do
    expect_exit 2 "$orrery" check base.yaml --set "timeline=[{at: 1s, configure: {$change}}]"
    expect_said "$error"
done <<'END'
part: web, set: {memory: 1GiB}|'memory' cannot change during a run
part: web, set: {}|expected settings
part: web, set: {failover.priority: top}|'top'
part: web, set: {failover.restarts: [1]}|restarts: expected
part: web, set: {failover.possible-owners: [dr1]}|'dr1' is not a node of the cluster
part: web, set: {cds: [[files]]}|expected a list of names
part: web, set: {replica.every: 30s}|'web' has no replica
part: db, set: {replica.every: 1min}|expected 30s, 5min or 15min
part: prod, set: {no-vote: hv*}|no founding node of 'prod' would have a vote
part: prod, set: {heartbeat.threshold: 1}|threshold
part: nobody, set: {isolation: 1s}|'nobody'
END
expect_exit 2 "$orrery" check base.yaml --set 'timeline=[{at: 1s, drain: hv1, title: the night}]'
expect_said "'drain' has no 'title'"
expect_exit 2 "$orrery" check base.yaml --set 'timeline=[{at: 1s, replicate: {vm: db}, title: ""}]'
expect_said "the 'title' is empty"

# Sends each line "METHOD PARAMETERS" of the input to a session that saves itself.
ask() {
    rm -f saved.yml
    while read -r method parameters; do
        echo "{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"$method\",\"params\":$parameters}"
    done >requests
    "$orrery" session base.yaml --save saved.yml <requests >out 2>&1
}
ask <<'END'
run {"to":"5s"}
set {"part":"web","values":{"failover.priority":"high"}}
set {"part":"web","values":{"failover.anti-affinity":null}}
set {"part":"app","values":{"vcpus":3}}
set {"part":"app","values":{"vcpus":3},"rewrite":true}
set {"part":"lan","values":{"rate":"1Mbit/s"},"rewrite":true}
set {"part":"web","values":{"failover.priority":"low","vcpus":2},"rewrite":true}
do {"item":{"live-migrate":{"vm":"web","to":"hv2"}}}
run {"to":"20s"}
set {"part":"web","values":{"memory":"128MiB"},"rewrite":true}
list {"kind":"vms"}
finish {}
END
for text in '"name":"configure1","way":"replayed"' '"name":"configure2","way":"in-place"' 'ask to rewrite the past' \
    '"way":"rewritten"' 'is no node, cluster or VM' 'has changed during the run' 'would have' '"priority":"high"' '"vcpus":3'; do
    expect_said "$text"
done
hash=$(sed -n 's/.*"hash":"\([0-9a-f]*\)".*/\1/p' out)
expect_exit 0 "$orrery" run saved.yml
expect_said "hash ${hash:?}"
