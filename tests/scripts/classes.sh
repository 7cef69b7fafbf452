#!/usr/bin/env bash
# Tests that lasting harm is FAIL and a gap UNKNOWN in every command, that what only looks like them is
# neither, and that the lines which a report offers settle the verdict.
# shellcheck disable=SC2016 # Backquotes and dollars are the scenario's.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

cat >world.yaml <<'END'
networks: {lan: 1Gbit/s, san: 1Gbit/s}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [lan, san]}
  lone: {memory: 1GiB, nics: [lan, san], disks: [200GiB]}
  dr: {memory: 1GiB, nics: [lan], disks: [200GiB]}
clusters: {prod: {nodes: hv*}}
vms:
  db: {cluster: prod, node: hv1, memory: 1MiB, failover: {boot-time: 20s}}
  web1..web2: {cluster: prod, node: hv2, memory: 1MiB}
  app: {node: lone, memory: 1MiB, failover: {boot-time: 1s}, disks: [{size: 64MiB, used: 0B}], guest: {ledgers: [{every: 2s}]}}
END

# Checks the exit status and the open harms and gaps, or for a PASS one remark. Then it writes the lines
# that the report offers into a scenario, which has to be without harms and gaps.
judges() { # STATUS NAMES TIMELINE OPTION...
    local run=(--set "timeline=[$3]" "${@:4}") names line place conditions='' lines=()
    expect_exit "$1" "$orrery" run world.yaml --json run.json "${run[@]}"
    if (($1 == 0)); then
        [[ -z $2 ]] || jq -e --arg name "$2" 'any(.caveats[]; .name == $name and .class == "remark")' run.json >/dev/null ||
            fail "no remark $2 for $3: $(head -n 3 out)"
        return
    fi
    names=$(jq -r '[.caveats[] | select(.class != "remark" and (.accepted | not)) | .name] | join(" ")' run.json)
    [[ $names == "$2" ]] || fail "'$names' instead of '$2' for $3"

    while IFS=$'\t' read -r line place; do
        grep -qF -- "  $line" out || fail "the report lacks '$line'"
        if [[ $place == expect ]]; then
            conditions+="${line#- }, "
            lines+=(--set "expect=[$conditions]")
        else
            lines+=(--set "${place:+$place.}${line/: /=}")
        fi
    done < <(jq -r '.settle[] | [.line, .in] | join("\t")' run.json)
    "$orrery" run world.yaml --json settled.json "${run[@]}" "${lines[@]}" >settled 2>&1
    jq -e '.settle == null and (.verdict == "pass" or .failed_by == "expectation")' settled.json >/dev/null ||
        fail "${lines[*]} does not settle $2: $(head -n 3 settled)"
    rm -f settled.json
}

# ---- a VM that stays down ----
crash='{at: 5s, fault: {machine: hv1, crash: true}}'
pinned=(--set 'vms.db.failover.possible-owners=[hv1]')
judges 1 still-down/db "$crash" "${pinned[@]}"
grep -q '^FAIL  db was still down at the end' out || fail "the report does not begin with the harm: $(head -n 1 out)"
judges 1 still-down/db "$crash" "${pinned[@]}" --set end.at=8s
judges 1 'still-down/db still-down/web1 still-down/web2' '{at: 5s, fault: {machine: hv*, crash: true}}'
expect_said 'FAIL 3 VMs were still down at the end'
judges 1 still-down/web1 '{at: 5s, fault: {machine: hv*, crash: true}}' --set 'accept=[still-down/db, still-down/web2]'
judges 0 outage/db "$crash"
judges 4 early-end/db "$crash" --set end.at=20s
judges 0 early-end/db "$crash" --until 12s
loss='{at: 5s, fault: {machine: lone, crash: true}}'
judges 0 outage/app "$loss"
judges 0 outage/db "$crash" --set vms.db.failover.priority=no-auto-start

# Harm is found behind an undecided expectation, and a failed one stands for what it reads.
expect_exit 1 "$orrery" run world.yaml --set "timeline=[$crash, $loss]" "${pinned[@]}" --set 'expect=[app.away < 1h]' --set end.at=20min
expect_exit 1 "$orrery" run world.yaml --set "timeline=[$crash]" "${pinned[@]}" --set 'expect=[db.state == running]' --json run.json
jq -e '.failed_by == "expectation" and all(.caveats[]; .class != "harm")' run.json >/dev/null || fail 'one harm is two failures'

# ---- storage and data ----
array=(--set 'sans={array: {portals: [san], disks: [4GiB], luns: {vms: 1GiB}}}' --set 'vms.app.disks=[{size: 16MiB, place: array/vms}]' --set end.at=5min)
judges 1 lost-storage/app '{at: 5s, fault: {machine: array, crash: true}}' "${array[@]}" --set 'vms.app.guest={}'
judges 1 lost-storage/app '{at: 5s, fault: {machine: array, crash: true}}' "${array[@]}"
judges 4 early-end/app '{at: 290s, fault: {machine: array, crash: true, for: 30s}}' "${array[@]}" --set 'vms.app.guest={}'
judges 1 data-loss/app '{at: 0s, fault: {disk: lone/disk1, lying-flushes: 100%}}, {at: 9s, fault: {machine: lone, crash: true, for: 1s}}' \
    --set 'nodes.lone.disks=[{size: 4GiB, keeps: none, lazy-cache: true}]' --set vms.app.starts-with-node=true

replica=(--set 'vms.app.replica={to: dr, every: 30s, first-copy: done}')
rescue='{at: 100s, fault: {machine: lone, crash: true}}, {at: 110s, fail-over: {vm: app, how: unplanned}}'
judges 0 replica-loss/app "$rescue" "${replica[@]}"
judges 1 data-loss/app "{at: 5s, replicate: {vm: app, do: pause}}, $rescue" "${replica[@]}"
judges 1 still-down/app "$loss" "${replica[@]}"
split='{at: 5s, fault: {link: dr/lan, down: true}}, {at: 9s, fail-over: {vm: app, how: unplanned}}'
judges 1 'data-loss/app split-brain/app' "$split" "${replica[@]}" --set end.at=2min
split+=', {at: 90s, fault: {machine: lone, crash: true}}'
judges 1 'data-loss/app split-brain/app' "$split" "${replica[@]}"
judges 0 '' "$split" "${replica[@]}" --set 'expect=[app.replica.lost < 2min, app.replica.split-for < 90s, app.replica.split-for > 10s]'
expect_exit 1 "$orrery" run world.yaml --set "timeline=[$split]" "${replica[@]}" --set 'expect=[{always: app.replica.split-for < 10s}]'

# ---- steps ----
move='{at: 9s, live-migrate: {vm: db, to: hv3}, as: move}'
judges 4 failed-order/move "$move" --set vms.db.migration=none
judges 4 failed-order/move "$move, {at: 1s, fault: {link: hv3/lan, delay: 1ms}}" --set vms.db.migration=none --set end.at=30s
judges 0 disturbed-order/move "$move, {at: 8s, fault: {machine: hv3, crash: true}}"
far='{at: 9s, live-migrate: {vm: app, to: dr, storage: local}, as: move}'
judges 4 failed-order/move "$far" --set nodes.dr.state=down --set end.at=2min
judges 4 failed-order/move "$far, {at: 8s, fault: {machine: hv3, crash: true}}" --set 'nodes.dr.down-links=[lan]' --set end.at=2min
slow=(--set 'nodes.dr.disks=[{size: 200GiB, latency: 1s, iops: 1}]' --set 'vms.app.disks=[{size: 64MiB, used: 8MiB}]' --set end.at=2min)
for unrelated in '{machine: hv3, crash: true}' '{link: hv3/lan, delay: 1ms}'; do
    judges 4 failed-order/move "$far, {at: 8s, fault: $unrelated}" "${slow[@]}"
done
judges 4 failed-order/move "$far, {at: 5s, backup: {vms: [app], to: vault, rate: 8Mbit/s}}, {at: 6s, fault: {link: lone/lan, delay: 1ms}}" \
    --set 'nodes.vault={memory: 1GiB, nics: [lan], disks: [9GiB]}' --set 'vms.app.disks=[{size: 64MiB, used: 8MiB, as: vhdx}]' --set end.at=1min
judges 4 failed-order/away '{at: 9s, drain: hv1, as: away}, {at: 8s, fault: {link: hv1/lan, delay: 1ms}}' --set vms.db.migration=none --set end.at=1min

# A fault that merely touches the parts of an order does not excuse what fails without it too.
cat >needless.txt <<'END'
patch: {cluster: prod, reboot: 1min}|clusters.prod.nodes=[hv1, hv2]|20min
patch: {cluster: prod, reboot: 1min}|clusters.prod.nodes=[hv1, hv2]|1min
live-migrate: {vm: db, to: hv3}|nodes={hv1..hv2: {memory: 1GiB, nics: [lan, san]}, hv3: {memory: 1GiB, nics: [lan, san], state: down}, lone: {memory: 1GiB, nics: [lan], disks: [200GiB]}}|2min
END
while IFS='|' read -r order setting end; do
    for fault in '{link: hv2/lan, delay: 1ms}' '{link: hv2/san, down: true, for: 3s}' '{switch: san, crash: true, for: 1s}'; do
        for trigger in 'at: 9s' 'when: blip.start, delay: 1s'; do
            judges 4 failed-order/step "{at: 8s, fault: $fault, as: blip}, {$trigger, $order, as: step}" --set "$setting" --set "end.at=$end"
        done
    done
done <needless.txt

# Nor does a fault that ends such an order for another cause first.
judges 4 failed-order/move "$far, {at: 8s, fault: {link: dr/lan, down: true}}" --set end.at=2min \
    --set nodes.dr.memory=16MiB --set vms.app.memory=8MiB --set 'vms.hog={node: dr, memory: 8MiB}'
expect_said 'without the faults for another cause (no-memory)'
judges 4 failed-order/step '{at: 8s, fault: {machine: hv2, crash: true, for: 6min}}, {at: 9s, patch: {cluster: prod, reboot: 1min}, as: step}' \
    --set 'clusters.prod.nodes=[hv1, hv2]' --set end.at=30min

# An order that answers a fault has nothing to do without it.
judges 0 disturbed-order "$move, {at: 8s, fault: {machine: hv3, crash: true}}, {at: 60s, live-migrate: {vm: db, to: hv3}}" --set end.at=3min
judges 0 disturbed-order/step '{at: 1s, fault: {machine: hv3, crash: true}}, {at: 30s, patch: {cluster: prod, reboot: 1min}, as: step}' --set end.at=40min
cut_off=(--set 'nodes.dr.down-links=[lan]' --set end.at=10min)
judges 4 failed-order/move "$crash, {at: 1s, fault: {link: lone/lan, delay: 1ms}}, ${far/at: 9s/when: db.restarts == 1}" "${cut_off[@]}"

# A fault also breaks an order through a failover, or through another order.
judges 0 disturbed-order/move "$crash, ${move/9s/8min}" --set 'vms.db.failover.preferred-owners=[hv1, hv3]' --set end.at=9min
judges 0 disturbed-order "$move, {at: 8s, fault: {machine: hv3, crash: true}}, {when: move.end, live-migrate: {vm: db, to: hv1}}"
judges 0 disturbed-order/move "$move, {at: 8s, power: {machine: hv3, do: crash}}"

judges 0 '' "${move%\}}, outcome: refused}" --set vms.db.migration=none
judges 4 unstarted-order/move "$move, {at: 1s, restart: {vm: app}}" --set end.at=8s

# ---- inputs ----
judges 4 missing-input/prod/version "$crash" --set 'expect=[db.away < 1min]'
judges 0 '' "$crash" --set 'expect=[db.away < 1min]' --set clusters.prod.version=none
judges 0 '' "$crash" --set 'expect=[db.away < 6min]'
judges 4 'missing-input/web1/boot-time missing-input/web2/boot-time' "${crash/hv1/hv2}" --set 'expect=[each(web*.away < 30s)]' --set clusters.prod.version=none
judges 0 '' "${crash/hv1/hv2}" --set 'expect=[each(web*.away < 30s)]' --set clusters.prod.version=none --set vms.web1..web2.failover.boot-time=0s
shared_nothing='{at: 1s, live-migrate: {vm: app, to: dr, storage: local}, as: move}'
judges 4 missing-input/app/used "$shared_nothing" --set 'vms.app.disks=[256MiB]' --set 'expect=[move.total-time < 1s]'
judges 0 '' "$shared_nothing" --set 'expect=[move.total-time < 1s]'
judges 0 '' "$shared_nothing" --set 'vms.app.disks=[64MiB]' --set 'expect=[move.total-time < 10min]'
judges 4 missing-input/app/used '' --set 'vms.app.disks=[128MiB]' --set 'vms.app.replica={to: dr, every: 30s, first-copy: {rate: 10Mbit/s}}' \
    --set end.at=20s --set 'expect=[app.replica.state == replicating]'

# ---- the other commands ----
echo "{extends: world.yaml, timeline: [$crash], vms: {db: {failover: {possible-owners: [hv1]}}}, end: {at: 20s}}" >harm.yaml
echo "{extends: world.yaml, timeline: [$move], vms: {db: {migration: none}}}" >gap.yaml
expect_exit 1 "$orrery" test harm.yaml gap.yaml --junit test.xml
expect_said 'db.state == lost'
grep -q '<failure .*type="harm"' test.xml || fail 'JUnit has no failure for the harm'
grep -q '<error .*type="unknown"' test.xml || fail 'JUnit has no error for the gap'

expect_exit 1 "$orrery" run harm.yaml --record harm.orr --html harm.html
grep -q 'db.state == lost' harm.html || fail 'the page does not settle the harm'
expect_exit 0 "$orrery" export harm.orr --what judged.run --jsonl headline.jsonl
grep -q 'FAIL: db was still down' headline.jsonl || fail "the recording has $(<headline.jsonl)"

echo '{extends: harm.yaml, vary: {host: [hv1, hv3]}, timeline: [{at: 1s, fault: {machine: $host, freeze: true, for: 1s}}]}' >cells.yaml
expect_exit 1 "$orrery" run cells.yaml
echo '{extends: world.yaml, timeline: [{at: 1s, live-migrate: {vm: web1, to: hv3}, as: move}], sweep: {at: each move.step, fault: {machine: hv1, crash: true}}}' >sweep.yaml
expect_exit 0 "$orrery" run sweep.yaml
expect_exit 1 "$orrery" run sweep.yaml "${pinned[@]}"
expect_said 'harm still-down/db'

# A search counts them only without added faults.
fuzz=("$orrery" fuzz --runs 4 --jobs 1 --no-shrink --faults machine)
expect_exit 1 "${fuzz[@]}" harm.yaml --write-baseline known.json
expect_exit 4 "${fuzz[@]}" gap.yaml
expect_said 'move.outcome == refused'
expect_exit 0 "${fuzz[@]}" harm.yaml --oracles-only
expect_exit 0 "${fuzz[@]}" world.yaml "${pinned[@]}"

# A name excuses no harm, not even in a search. A plan, and a finding of any release, says what it is.
sed 's/timeline: \[{/&as: fuzz1, /' harm.yaml >named.yaml
expect_exit 1 "$orrery" run named.yaml
expect_exit 1 "${fuzz[@]}" named.yaml
expect_exit 0 "$orrery" run named.yaml --set 'accept=[added-faults]'
expect_exit 1 "$orrery" run harm.yaml --set 'accept=[added-faults]'
{ echo '# Failure: expected db.away < 1s, but it was 2 s.' && cat named.yaml; } >stored.yaml
expect_exit 0 "$orrery" run stored.yaml --record stored.orr
expect_exit 0 "$orrery" run stored.orr
"$orrery" fuzz harm.yaml --set 'accept=[outage]' --faults clock --plan 1 >plan.yaml
expect_exit 0 "$orrery" run plan.yaml
expect_exit 1 "$orrery" run plan.yaml --set 'accept=[outage]'

# A baseline that lists the harm of one VM hides that of no other.
expect_exit 0 "$orrery" test harm.yaml --baseline known.json
sed -i 's/machine: hv1/machine: hv*/' harm.yaml
expect_exit 1 "$orrery" test harm.yaml --baseline known.json
