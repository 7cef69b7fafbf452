#!/usr/bin/env bash
# Tests `orrery fuzz`: its plans, budget, shrinking, shards and outputs, and what it does with bad input.
. "${0%/*}/../lib/tools/script-test.sh"
cd "$scratch" || exit 1

holds() { # JQ-CONDITION FILE...
    jq -es "$@" >/dev/null || fail "$1 does not hold for ${*:2}"
}
hash_of() { # ARGUMENTS of orrery run
    "$orrery" run "$@" --json - | jq -er .run_hash
}

# Within the budget two of three members are never down together, and every fault heals.
cat >pair.yaml <<'YAML'
name: "costs $$a lot: [1, 2] # 'ü'"
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {all: {nodes: node*}}
end: {at: 5s}
expect:
  - each(node*.state == running)
  - never node1.state == powered-down and node2.state == powered-down
YAML
pair=("$orrery" fuzz pair.yaml --faults machine --recovery 2s --runs 30)
expect_exit 0 "${pair[@]}"
pair+=(--max-down 2)
expect_exit 1 "${pair[@]}" --jobs 1 --json whole.json --junit whole.xml
expect_said 'shrinks to 2 faults'
holds '.[0].scenarios[0].findings | length == 1 and .[0].minimal' whole.json
[[ $(xmllint --xpath 'count(//failure[@type="expectation"])' whole.xml) == 1 ]] || fail 'JUnit has no failure'
expect_exit 0 "${pair[@]}" --oracles-only

# Scenarios take turns: a finding in the second comes before the end of the first, in the same plan.
sed '/never/d' pair.yaml >calm.yaml
expect_exit 1 "$orrery" fuzz calm.yaml pair.yaml --faults machine --recovery 2s --runs 40 --max-down 2 \
    --fail-fast --no-shrink --artifacts turns --json turns.json
[[ $(head -n 1 out) == 'FAIL  pair.yaml'* ]] || fail "the second scenario has waited for the first: $(head -n 1 out)"
holds '.[0].scenarios[0].findings[0].plan == .[1].scenarios[1].findings[0].plan and .[1].scenarios[0].plans == 40' whole.json turns.json

# The files of a finding reproduce it, and do not depend on the number of jobs.
mv findings first
expect_exit 1 "${pair[@]}" --jobs 3
diff -r first findings >/dev/null || fail 'the number of jobs changes a finding'
expect_exit 1 "$orrery" run first/*/plan.yaml
expect_exit 1 "$orrery" run first/*/minimal.yaml
expect_exit 0 "$orrery" run first/*/passing.yaml
[[ $(hash_of first/*/minimal.yaml) == "$(jq -r .run_hash first/*/report.json)" ]] || fail 'minimal.yaml gives another run'
[[ $(grep -c '^# Without fuzz.*, the run passes' first/*/minimal.yaml) == 2 ]] || fail 'the comment does not name both faults'
grep -qxF "$(head -n 1 pair.yaml)" first/*/minimal.yaml || fail 'the name has changed'
expect_exit 0 "${pair[@]}" --plan "$(jq '.scenarios[0].findings[0].plan' whole.json)"
grep -v '^#' first/*/plan.yaml | cmp -s - out || fail '--plan prints another plan'

# Shards add up to the whole.
for shard in 1 2 3 4; do
    "${pair[@]}" --shard $shard/4 --no-shrink --json - >shard$shard.json
done
holds 'map(.scenarios[0] | [.plans, .failed, .injected[]]) | .[0] == (.[1:] | transpose | map(add))' whole.json shard?.json

# Shrinking keeps what an expectation needs in order to pass.
cat >move.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {node1..node4: {memory: 64MiB, nics: [lan]}}
vms: {web: {node: node1, memory: 1MiB}, idle: {node: node3, memory: 1MiB}}
timeline: [{at: 3s, live-migrate: {vm: web, to: node2}, as: move}]
expect: [web.node == node2]
YAML
expect_exit 1 "$orrery" fuzz move.yaml --fail-fast --artifacts moved
grep -v 'as: fuzz' moved/*/minimal.yaml >control.yaml
expect_exit 0 "$orrery" run control.yaml
! grep -qE 'idle|node4' control.yaml || fail 'parts that play no role are left'

# A plan runs from any folder, although its scenario extends one that names a file.
echo "{extends: '$root/scenarios/trace-sqlite.yaml', end: {at: 1ms, when: null, then: null, at-most: null}}" >trace.yaml
"$orrery" fuzz trace.yaml --plan 1 >first/trace.yaml 2>/dev/null
expect_exit 0 "$orrery" check first/trace.yaml

# Both planted bugs are found in a world without a timeline, and shrink to one fault.
if has_program "${orrery%/*}/planted/orrery"; then
    for plant in disks_not_settled rejoining_path_unregisters; do
        ORRERY_PLANT=$plant expect_exit 5 "${orrery%/*}/planted/orrery" fuzz "$root/scenarios/fuzz/san.yaml" \
            --seed 5 --recovery 20s --fail-fast --artifacts $plant
        expect_said 'shrinks to 1 fault'
        for file in "$plant"/*/minimal.yaml; do
            expect_exit 0 "$orrery" run "$file"
        done
    done
fi

# A signal leaves what was found on disk, and in the documents.
"$orrery" fuzz move.yaml --for 10min --artifacts stopped --json stopped.json >/dev/null &
while kill -0 $! && ! compgen -G 'stopped/*/plan.yaml' >/dev/null; do
    sleep 0.05
done
kill -TERM $!
expect_exit 143 wait $!
holds '.[0] | .status == 143 and .scenarios[0].failed > 0' stopped.json
expect_exit 1 "$orrery" run stopped/*/plan.yaml

# A cluster shrinks to a size that still tolerates the fault. The finding says when the failure
# first shows, even for an expectation that is judged at the end.
cat >nine.yaml <<END
networks: {lan: 1Gbit/s}
nodes: {node1..node9: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms: {web: {cluster: office, node: node1, memory: 1MiB}}
expect: [web.node == node1]
END
expect_exit 1 "$orrery" fuzz nine.yaml --faults machine --max-faults 1 --fail-fast --artifacts nine
expect_exit 0 cat nine/*/minimal.yaml
expect_said 'node1..node3:'
expect_said 'It first shows at'

# No plan enlarges the disk of a third site. The halt that follows is no finding.
cat >third.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {site1..site3: {memory: 8MiB, nics: [lan], disks: [1GiB]}}
vms:
  db:
    node: site1
    memory: 128KiB
    disks: [{size: 1MiB, bus: scsi}]
    guest: {io: [{writes: 100%, rate: 6/min}]}
    replica: {to: site2, every: 30s, first-copy: done, extend: {to: site3, every: 5min}}
end: {at: 10s}
expect: [db.replica.extended.state != error]
YAML
expect_exit 0 "$orrery" fuzz third.yaml --faults admin --max-faults 2 --runs 40

sed 's/== node2/== node3/' move.yaml >fails.yaml
sed 's/nodes:/nodse:/' move.yaml >typo.yaml
while IFS='|' read -r status arguments said; do
    # shellcheck disable=SC2086 # several words
    expect_exit "$status" "$orrery" fuzz $arguments
    expect_said "$said"
done <<'CASES'
1|fails.yaml --for 1h|does not pass even without added faults
2|move.yaml typo.yaml --for 1h|typo.yaml:2:1
2|missing.yaml|missing.yaml
2|move.yaml --faults netwrok|did you mean
2|move.yaml --faults storage|the families are
2|move.yaml --runs 0|must be at least 1
2|move.yaml --max-faults 65|must be at most 64
2|move.yaml --shard 3/2|there is no 3
2|move.yaml --json move.yaml|cannot be written
2|move.yaml --artifacts move.yaml|move.yaml
2|move.yaml pair.yaml --plan 1|takes one scenario
2|pair.yaml --runs 1 --junit /dev/full|No space left
0|pair.yaml --faults clock --cpu-time 200ms|0 findings
2|pair.yaml --cpu-time soon|--cpu-time
4|move.yaml --faults array --runs 2|no fault fits
0|pair.yaml --runs 1 --shard 2/2|no plan was run
CASES

# If faults delay the scenario's own reboots beyond the end of a plan, its verdict is unknown.
cat >late.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {all: {nodes: node*}}
timeline: [{at: 2s, patch: {cluster: all, reboot: 20s, rejoin: 1min}}]
end: {at: 70s}
expect: [each(node*.state == running)]
YAML
expect_exit 0 "$orrery" fuzz late.yaml --faults machine --recovery 10s --runs 20 --json late.json
holds '.[0].scenarios[0] | .unknown > 0 and .unknown < .plans' late.json

# Expectations judge most plans of a short campaign, but some plans still have stress settings.
expect_exit 0 "$orrery" fuzz late.yaml --runs 36 --json short.json
holds '.[0].scenarios[0] | .without_expectations > 0 and .without_expectations <= .plans / 4' short.json

# A lack of space is no finding if moves have room only in the order in which they were drawn.
cat >tight.yaml <<'YAML'
nodes: {node1: {memory: 64MiB, disks: [80MiB]}}
vms:
  db: {node: node1, memory: 1MiB, disks: [40MiB], guest: {io: [{writes: 100%, rate: 5/s}]}}
end: {at: 5s}
expect: [db.state != paused]
YAML
expect_exit 0 "$orrery" fuzz tight.yaml --faults admin --runs 10
# A lack of space is no finding if injected orders fill the volume.
cat >tight.yaml <<'YAML'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 32MiB}}}
nodes: {node1: {memory: 64MiB, nics: [lan]}}
clusters: {one: {nodes: node*, volumes: {Volume1: array/vms}}}
vms:
  db: {cluster: one, memory: 1MiB, disks: [{size: 8MiB, place: one/Volume1, as: vhd}], guest: {io: [{writes: 100%, rate: 1/s}]}}
end: {at: 5s}
expect: [db.state != paused]
YAML
expect_exit 0 "$orrery" fuzz tight.yaml --faults admin --runs 160
expect_said 'could not be judged'
# Stress settings may keep a VM down in a plan without faults too. This one forbids the export.
expect_exit 0 "$orrery" fuzz "$root/scenarios/fuzz/clones.yaml" --seed 1 --runs 80 --breed --max-down all --artifacts "$scratch/clones"

# A lack of space is no finding if the files that stress settings add do not fit.
cat >tight.yaml <<'YAML'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 32MiB}}}
nodes: {node1: {memory: 64MiB, nics: [lan]}}
clusters: {one: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 8MiB}}}}
vms:
  db: {cluster: one, memory: 1MiB, disks: [{size: 3MiB, place: one/Volume1}]}
end: {at: 1s}
YAML
expect_exit 0 "$orrery" fuzz tight.yaml --faults settings,clock --runs 16
expect_said 'could not be run'
expect_said 'Orrery refused to run it: one/Volume1: '

# A sweep is left out, and so is what waits for it.
expect_exit 0 "$orrery" fuzz "$root/scenarios/regress/resume-during-hand-over.yaml" --oracles-only --runs 3
