#!/usr/bin/env bash
# `reseed`, the archive of `orrery fuzz --breed` among servers, and parked forks.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml

# ---- `reseed` ----
draws='{at: 1s, as: a, exec: {vm: db, run: random}}, {at: 1100ms, as: b, exec: {vm: db, run: random}}'
numbers() { # ITEM
    expect_run 0 "{at: 500ms, reseed: 1}, $draws, $1" 'a.value != b.value' --json numbers.json
    jq -r '.metrics | "\(.["a.value"]) \(.["b.value"])"' numbers.json >numbers
}
numbers '' && read -r first second <numbers
while IFS='#' read -r kept item; do
    numbers "$item" && read -r a b <numbers
    [[ $((a == first))$((b == second)) == "$kept" ]] || fail "with $item, $first $second became $a $b"
done <<'END'
00#{at: 600ms, reseed: 2}
10#{at: 1050ms, reseed: 2}
10#{at: 600ms, reseed: {seed: 2, after-draws: 1}}
11#{at: 600ms, reseed: {seed: 2, vm: other}}
11#{at: 990ms, fault: {machine: db, freeze: true, for: 50ms}}
END
expect_run 2 '{at: 1s, reseed: {seed: 1, vm: model}}' db.ready --set 'vms.model={node: node1, memory: 4MiB}'
expect_said "reseed needs a VM whose guest has an 'image'"
# It is no fault, and explains no signal.
work='{when: db.ready, as: w, workload: {vm: db, servers: db, every: 100ms, for: 1s, add: "add {value}", list: list}}'
expect_run 5 "{at: 500ms, reseed: 1}, $work, {when: db.ready, workload: {vm: db, for: 1s, every: 100ms, add: \"after 90 die 137|add {value}\", list: list}}" db.ready

# ---- each kind of mark leads through a maze whose doors all lie in one slice; chance needs 16,384 plans ----
cat >maze.yaml <<END
extends: world.yaml
vary: {marks: [sometimes, guidance, edges, nothing]}
timeline: [$work, {at: 900ms, as: walk, exec: {vm: db, run: maze \$marks}}]
end: {when: w.end, at-most: 20s}
expect: [walk.status == 0]
END
search=("$orrery" fuzz maze.yaml --breed --faults message --jobs 1)
expect_exit 0 "${search[@]}" --cell marks=nothing --runs 60
for marks in edges guidance sometimes; do
    rm -rf findings
    expect_exit 1 "${search[@]}" --cell marks=$marks --runs 400 --fail-fast --json found.json
    ! grep -qE 'differs|did not repeat' out || fail "with $marks: $(<out)"
    expect_exit 1 "$orrery" run findings/*/minimal.yaml
    expect_exit 0 jq -e '.scenarios[0].findings[0].faults == 0' found.json
done
search+=(--cell marks=sometimes --no-shrink)
"${search[@]}" --plan "$(jq '.scenarios[0].findings[0].plan' found.json)" >printed.yaml 2>progress
expect_exit 0 diff <(sed "/^#/d; s|$(pwd -P)/||" printed.yaml) <(grep -vE '^(#|finding:)' findings/*/plan.yaml)

# ---- no result depends on the jobs, or on parked forks ----
disks=(--set 'nodes.node1..node2.disks=[1GiB]' --set 'vms.db.disks=[64MiB]' --faults 'machine,network' --oracles-only)
for way in never-1 never-3 always-1 always-3; do
    expect_exit 0 env ORRERY_PARK=${way%-*} "${search[@]}" "${disks[@]}" --runs 40 --jobs ${way#*-} --json $way.json
    expect_exit 0 diff <(jq .scenarios never-1.json) <(jq .scenarios $way.json)
done
expect_exit 0 jq -e '.scenarios[0].bred > 5' never-1.json

# ---- the first generation has children only if it resumes an archive, here that of two shards ----
for shard in 1 2; do
    expect_exit 0 "${search[@]}" --oracles-only --runs 16 --shard $shard/2 --json shard$shard.json
done
expect_exit 0 "$orrery" merge shard[12].json --json night.json
expect_exit 0 jq -e '.scenarios[0].bred == 0' night.json
expect_exit 0 "${search[@]}" --oracles-only --runs 8 --resume night.json --json night.json
! grep -q 'did not repeat' out || fail "after --resume: $(<out)"
expect_exit 0 jq -e '.scenarios[0].bred > 0' night.json
sed -i 's/900ms/700ms/' maze.yaml && echo 'seed: 5' >>maze.yaml
expect_exit 0 "${search[@]}" --oracles-only --runs 8 --resume night.json
expect_said 'a child did not repeat what its parent had reached'
for damage in '= 1' '= [1]' '|= map(.[:-9])' '|= map(sub("reseed"; "export"))'; do
    jq ".scenarios[0].archive $damage" night.json >damaged.json
    expect_exit 2 "${search[@]}" --resume damaged.json
    expect_said "'archive' is missing or wrong"
done
