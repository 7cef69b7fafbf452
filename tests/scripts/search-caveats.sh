#!/usr/bin/env bash
# The caveats of `orrery fuzz`, `merge` and `validate`, and what `strict` makes of them.
# shellcheck disable=SC2016 # The backquotes are the report's.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1
fuzz=("$orrery" fuzz --jobs 1 --recovery 2s --no-shrink)

expect_open() { # FILE KINDS
    local found
    found=$(jq -r '[(.scenarios[0] // .).caveats[] | select(.accepted | not).kind] | unique | join(" ")' "$1")
    [[ $found == "$2" ]] || fail "line ${BASH_LINENO[0]}: expected the caveats '$2', but got '$found'"
}

cat >world.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {n1..n2: {memory: 16MiB, nics: [lan]}}
vms: {web: {node: n1, memory: 256KiB}}
timeline: [{at: 1s, live-migrate: {vm: web, to: n2}, as: move}]
end: {at: 2s}
YAML

# ---- searches ----

# Neither the harm of drawn faults counts, nor those that meet nothing.
echo '{extends: world.yaml, strict: true}' >strict.yaml
expect_exit 0 "${fuzz[@]}" strict.yaml --runs 30 --faults network,machine --set 'accept=[untried-faults]' --json r.json
expect_exit 0 jq -e '.scenarios[0] | .unknown == 0 and [.caveats[].subject] == ["message", "clock", "admin", "memory", "calls"]' r.json

expect_exit 0 "${fuzz[@]}" world.yaml --runs 3 --faults clock --json r.json --junit r.xml --html r.html
for file in out r.xml r.html; do
    grep -q 'caveat: faults that no plan had: network' $file || fail "$file lacks the caveat"
done
expect_exit 0 "$orrery" merge r.json
expect_exit 4 "$orrery" merge r.json --strict --junit r.xml
expect_exit 0 grep -q '<error message="the caveat untried-faults/network' r.xml
expect_exit 4 "${fuzz[@]}" world.yaml --runs 3 --faults clock --strict

# A search has a caveat if no plan had a full checkup, of the cluster or of its servers.
for edit in '.fully_checked = 0' '.premises.partly_checked = .plans'; do
    jq ".scenarios[0] |= ($edit)" r.json >partial.json
    expect_exit 0 "$orrery" merge partial.json --json merged.json
    expect_open merged.json 'partial-checkup untried-faults'
done

# A search names an expectation that each plan has waived, and so does a merge.
cat >waived.yaml <<'YAML'
extends: world.yaml
timeline: [{at: 0s, ping: {from: n1, to: n2, every: 100ms}, as: ping}, {at: 1500ms, fault: {machine: web, freeze: true, for: 1ms}}]
expect: [web.memory > 0B, {that: ping.sent < 25, waived-by: {listed-after: move}}]   # Only a plan runs long enough to break this.
YAML
expect_exit 0 "${fuzz[@]}" waived.yaml --runs 3 --faults clock --json waived.json
expect_said 'no plan tested the expectation `ping.sent < 25`: 3 of 3 plans waived it'
jq '.scenarios[0].premises.waived[0].seen = 2' waived.json >tested.json
for file in waived tested; do
    expect_exit 0 "$orrery" merge $file.json
    [[ $(grep -c 'no plan tested' out)$file == @(1waived|0tested) ]] || fail "$file: $(<out)"
done

# An earlier release wrote this result of world.yaml, whose premises lack that count.
cp "$root/tests/data/released/premises-0.7.0.json" resumed.json
expect_exit 0 "${fuzz[@]}" world.yaml --runs 4 --faults clock --resume resumed.json --json resumed.json
expect_exit 0 jq -e '.scenarios[0] | .plans == 7 and .premises.partly_checked == 0' resumed.json
expect_open resumed.json untried-faults
jq '.scenarios[0].premises.partly_checked = 8' resumed.json >bad.json
expect_exit 2 "$orrery" merge bad.json
expect_said premises

# The keys reach a merge, which judges what the shards have left out.
for shard in 1 2; do
    expect_exit 0 "${fuzz[@]}" strict.yaml --runs 4 --faults clock --shard $shard/2 --json $shard.json
done
expect_exit 4 "$orrery" merge 1.json 2.json
echo '{extends: strict.yaml, accept: [untried-faults]}' >accepts.yaml
expect_exit 0 "${fuzz[@]}" accepts.yaml --runs 3 --faults clock --json r.json
expect_exit 0 "$orrery" merge r.json
expect_exit 0 "${fuzz[@]}" strict.yaml --plan 1
! grep -q '^strict' out || fail 'a plan is strict'

cat >weak.yaml <<'YAML'
extends: accepts.yaml
assumptions: {memory: {guess: the memory of the hosts is invented, affects: everything}}
timeline:
  - {at: 0s, fault: {link: n2/lan, loss: 100%, frames: tcp port 6060}}
  - {at: 1500ms, live-migrate: {vm: web, to: n2}, as: again}
expect: [web.state == running]
YAML
expect_exit 4 "${fuzz[@]}" weak.yaml --runs 2 --faults clock --oracles-only --json r.json
expect_exit 4 "$orrery" merge r.json --json merged.json
expect_open merged.json 'disturbed-order failed-order guess idle-fault without-expectations'

resume=("${fuzz[@]}" night.yaml --runs 2 --faults clock --resume all.json --json all.json)
echo '{extends: accepts.yaml, expect: [move.downtime < 1h]}' >night.yaml
expect_exit 0 "${fuzz[@]}" night.yaml --runs 2 --faults clock --json all.json
echo '# A comment is no edit.' >>night.yaml
expect_exit 0 "${resume[@]}"
expect_open all.json ''
sed -i 's/1h/1min/' night.yaml
expect_exit 0 "${resume[@]}"
expect_said 'has changed since 4 of the resumed plans ran'
expect_exit 4 "$orrery" merge all.json
expect_said '4 of 6 plans ran another version'

jq '.scenarios[0].premises.accept = [1]' all.json >bad.json
expect_exit 2 "$orrery" merge bad.json
expect_said premises
# Earlier releases wrote no premises.
jq 'del(.scenarios[0].premises)' bad.json >all.json
expect_exit 0 "${resume[@]}"
expect_exit 0 "$orrery" merge all.json

# ---- validations ----

cat >cluster.yaml <<'YAML'
strict: true
vary: {protected: [true, false]}
assumptions: {memory: {guess: the memory of the hosts is invented, affects: everything}}
networks: {lan: 1Gbit/s, hb: 1Gbit/s}
nodes: {hv1..hv3: {memory: 64MiB, nics: [lan, hb]}}
clusters: {prod: {nodes: hv*}}
vms: {web: {cluster: prod, node: hv2, memory: 1MiB, nics: [lan], failover: {protected-networks: $protected}}}
YAML
validate=("$orrery" validate cluster.yaml --jobs 1 --json v.json)
expect_exit 0 "${validate[@]}" --only network.mtu --strict --html v.html
expect_open v.json 'guess other-cells'
for file in out v.html; do
    grep -q 'protected=true' $file || fail "$file does not name the cell"
done

expect_exit 1 "${validate[@]}" --only failures --strict --cell protected=true
expect_said 'cut off'
expect_open v.json guess
expect_exit 0 jq -e '.single_points_of_failure == ["lan"]' v.json
expect_exit 0 "${validate[@]}" --only failures --cell protected=false
expect_exit 0 jq -e '.result == "warning" and any(.single_points_of_failure[]; . == "hv2/lan")' v.json

for check in replica storage.multipath storage.pool storage.shares storage.volumes; do
    expect_exit 4 "${validate[@]}" --only $check
    expect_said "Nothing of '$check' was checked"
done

# ---- a server that needs a restart ----

cd "$root" || exit 1
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 0 "$orrery" image world.yaml
# Servers on one node and without disks lack no fault of networks or disks.
expect_exit 0 "${fuzz[@]}" world.yaml --set vms.other.node=node1 --set end.at=2s --runs 2 --faults machine --json r.json
expect_exit 0 jq -e '[.scenarios[0].caveats[].subject] | index("clock") and (index("disk") or index("network") | not)' r.json
# The stand-in has no file system. So the timeline has the two steps that a plan would add, and the
# changes fail from 0.5 s until the restart at 3 s, or only until the disk has room at 1 s.
while read -r ticks count; do
    cat >full.yaml <<YAML
extends: world.yaml
nodes: {node1..node2: {disks: [1GiB]}}
vms: {db: {disks: [16MiB]}}
timeline:
  - {when: db.ready, as: w, workload: {vm: db, servers: db, every: 100ms, for: 4s, list: list,
                                       add: "after $ticks add {value}|after 50 exit 1|add {value}"}}
  - {at: 500ms, as: full, fault: {machine: db, disk-full: true, for: 500ms}}
  - {at: 3s, as: full-undo, fault: {machine: db, kill: true, for: 1ms}}
end: {when: w.end, at-most: 2min} # A search's full checkup waits a minute for the lost values.
accept: [wrong-answers/w] # The stand-in forgets its values when it is killed.
YAML
    # Only a plan whose own fault spares that time shows it, and the first eight have none.
    expect_exit 0 "${fuzz[@]}" full.yaml --runs 12 --faults clock --max-faults 1 --json r.json
    expect_exit 0 jq -e "[.scenarios[0].caveats[] | select(.name == \"needs-restart/w\")] | length == $count" r.json

    # A finding does not hide this caveat.
    expect_exit 1 "${fuzz[@]}" full.yaml --runs 12 --faults machine --max-faults 1 --set 'expect=[w.acknowledged >= 14]'
    printed=$(grep -c 'caveat: after a full disk' "$scratch/out")
    expect_exit 0 test "$printed" = "$count"
done <<<$'310 1\n110 0'
