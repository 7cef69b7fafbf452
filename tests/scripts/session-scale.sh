#!/usr/bin/env bash
# Tests that the scenario which a scaled session saves repeats that session.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

cat >pool.yaml <<END
scale: 64
networks: {lan: 10Gbit/s}
nodes: {node1..node3: {memory: 8GiB, nics: [lan], disks: [{size: 200GiB, model: nvme, count: 2}]}}
clusters: {c: {nodes: node*, pool: {disks: node*/disk*}, volumes: {V: {size: 40GiB, mirror: 2}}}}
vms: {db: {cluster: c, memory: 1GiB, disks: [{size: 8GiB, used: 1GiB, place: c/V}], guest: {io: [{rate: 200/s, writes: 50%}]}}}
timeline: [{at: 3s, replace-disk: node2/disk1}]
end: {at: 20s}
END

# Gives one order in a session, and compares the session's hash with that of its saved scenario.
expect_repeats() { # ANSWER PARAMS OPTION...
    printf '{"jsonrpc": "2.0", "id": 1, "method": "%s", "params": %s}\n' \
        run '{"for": "5s"}' "do" "$2" run '{"for": "10s"}' finish '{}' |
        "$orrery" session pool.yaml --save saved.yaml --json session.json "${@:3}" >answers 2>errors ||
        fail "the session fails: ${*:2}"
    grep -qF "$1" answers || fail "$2 is not answered with '$1'"
    expect_exit 0 "$orrery" run saved.yaml --json saved.json
    [[ $(jq .run_hash session.json) == "$(jq .run_hash saved.json)" ]] || fail "the hashes differ: ${*:2}"
}

# `auto` would leave the saved 15 seconds at full size.
expect_repeats in-place '{"item": {"drain": "node3"}}' --scale auto --set exact-limit=0s --record session.orr
expect_exit 0 "$orrery" run session.orr
expect_repeats replayed '{"item": {"drain": "node3"}}' --scale auto --set exact-limit=0s --replay
grep -qF '(auto)' session.json || fail "a replay forgets that the scale is auto"

# A session whose file fits `exact-limit` is exact from the start, also after a replay.
expect_repeats replayed '{"item": {"drain": "node3"}}' --scale auto --replay
jq -e '.decided_by == "exact" and .scaled == null' session.json >/dev/null || fail "the session is an estimate"
finish() { "$orrery" session pool.yaml --scale auto --json session.json "$@" <<<'{"jsonrpc": "2.0", "id": 1, "method": "finish"}'; }
expect_exit 0 finish --set exact-limit=1ms --set 'accept=[unstarted-order]' # It ends before the file's order.
expect_said '--scale 1 makes it'
jq -e '.decided_by == "estimate"' session.json >/dev/null || fail "the session ignores exact-limit"

# The first backup gives the pool large slabs from time 0, and a second one changes nothing.
backup='"item": {"backup": {"volume": "c/V"}}'
expect_repeats rewritten "{$backup}"
expect_repeats in-place "{$backup}" --set 'timeline=[{at: 1s, backup: {volume: c/V}}]'
expect_repeats in-place "{$backup}" --scale 1 --set vms.db.disks.0.used=16MiB

# A backup of single VMs needs their folders from time 0.
expect_repeats rewritten '{"item": {"backup": {"vms": "db", "incremental": true}}, "rewrite": true}'

# This disk would fill its volume within a year, so a run of 5 s is divided in another way.
printf '{"jsonrpc": "2.0", "id": 1, "method": "%s", "params": %s}\n' run '{"for": "5s"}' finish '{}' |
    "$orrery" session pool.yaml --scale 8 --record filling.orr --save filling.yaml \
        --set 'vms.db.disks=[{size: 1TiB, as: vhdx, place: c/V}]' \
        --set 'vms.db.guest.io=[{rate: 200/s, writes: 100%, order: sequential}]' >out 2>&1
expect_said 'a recording would not repeat this session'
[[ -s filling.yaml ]] || fail 'the orders of that session are not saved'
