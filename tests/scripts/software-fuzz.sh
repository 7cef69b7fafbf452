#!/usr/bin/env bash
# `orrery fuzz` on guests with images: plans fork from one boot, and findings stand by themselves.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
# shellcheck source=tests/lib/tools/stand-in.sh
. tests/lib/tools/stand-in.sh
expect_exit 2 "$orrery" fuzz world.yaml
expect_said 'build it with: orrery image world.yaml'
mkdir folder && echo '{extends: ../world.yaml, end: {at: 1s}}' >folder/server.yaml
echo '{nodes: {node1: {memory: 1GiB}}, vms: {web: {node: node1, memory: 4MiB}}, end: {at: 1s}}' >folder/model.yaml
expect_exit 0 "$orrery" fuzz folder --jobs 1 --runs 1
expect_said "skipped, because the image 'plain' has not been built"
expect_exit 0 "$orrery" image world.yaml
digest=$(sed -n 's/^plain: digest \([0-9a-f]*\),.*/\1/p' out)

write() { # END EXPECTATION [ITEM]
    cat >it.yaml <<END
extends: world.yaml
timeline:
  - {when: db.ready, as: w, workload: {vm: db, servers: db, every: 100ms, for: 1s, add: "add {value}", list: list}}
  ${3:+- $3}
end: $1
expect: [$2]
accept: [wrong-answers/w/lost] # The store has no disk. Only an expectation makes a loss the finding.
END
}

# The stand-in keeps its values in memory. Standard error would say if the run from time 0 had another hash.
for end in '{when: w.end, at-most: 20s}' '{after-last: 100ms}' '{at: 3s}'; do
    write "$end" 'w.lost == 0'
    rm -rf findings
    expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 12 --faults machine --fail-fast --html page.html
    expect_said 'shrinks to 1 fault'
    ! grep -q 'differs' out || fail "with the end $end: $(<out)"
done
folders=$(ls -A findings)
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 12 --faults machine --fail-fast
[[ $(ls -A findings) == "$folders" ]] || fail "an unchanged repeat leaves $(ls -A findings)"
grep -q 'class="verdict.*w lost [0-9]* of' page.html || fail 'the verdict of the page lacks the lost values'
! grep -qE 'Probes|Transitions|>bred<|cluster/' page.html || fail "a server's page has the coverage of node software"
expect_exit 1 "$orrery" run findings/*/minimal.yaml
grep -q "digest: .\?$digest" findings/*/minimal.yaml || fail 'a finding does not name its image'
grep -q 'db/store: listening' findings/*/guests.log || fail 'a finding lacks the output of the services'

# Each plan gets to its list, also when its VM has lost power, and no result depends on the jobs.
write '{when: w.end, at-most: 20s}' 'w.invented == 0'
for jobs in 1 3; do
    expect_exit 0 "$orrery" fuzz it.yaml --jobs $jobs --runs 24 --json $jobs.json
    ! grep -q 'could not be judged' out || fail "plans did not end: $(<out)"
done
[[ $(jq -c '.. | .coverage? // empty' 1.json) == "$(jq -c '.. | .coverage? // empty' 3.json)" ]] || fail 'the coverage depends on the jobs'
grep -q '"node-crash": [1-9]' 1.json || fail 'no node has crashed'
grep -q '"all-stutter": [1-9]' 1.json || fail 'no plan varies the turns'

# A plan ends its workload once the servers have recovered, but not before it has done what is expected.
write '{when: w.end, at-most: 60s}' 'w.invented == 0, w.operations > 40' && sed -i 's/for: 1s/for: 10s/' it.yaml
expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --runs 8 --json short.json
expect_exit 0 jq -e '.scenarios[0].ended_early > 0' short.json
# What fails then is run again as it is written, so the hash of a finding is that of its file.
sed -i 's/w.invented/w.lost/' it.yaml && rm -rf findings
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1 --runs 12 --faults machine --fail-fast
! grep -q 'differs' out || fail "after a workload was cut short: $(<out)"

# What fails without faults is kept with the settings of the search, which the user's file lacks.
write '{when: w.end, at-most: 20s}' 'w.lost == 1' && rm -rf findings
expect_exit 1 "$orrery" fuzz it.yaml --jobs 1
expect_exit 1 "$orrery" run findings/*-plan0/plan.yaml
expect_exit 0 grep -q 'checkup: full' findings/*-plan0/plan.yaml

# No time goes into servers that do not work without faults.
write '{when: w.end, at-most: 20s}' 'w.lost == 0' && sed -i 's/"add {value}"/"exit {value}"/' it.yaml
expect_exit 4 "$orrery" fuzz it.yaml --jobs 1
expect_said 'not fuzzed'
expect_said 'no operation of w succeeded'
echo 'vms: {db: {guest: {services: {store: {run: fails}}}}}' >>it.yaml
expect_exit 4 "$orrery" fuzz it.yaml --jobs 1
expect_said 'the service store of db never became ready'

# `sometimes` is a probe, also if it is never true.
sometimes() { # CONDITION
    echo "{\"antithesis_assert\": {\"assert_type\": \"sometimes\", \"condition\": $1, \"message\": \"it is $1\"}}"
}
write '{when: w.end, at-most: 20s}' 'w.invented == 0' "{when: db.ready, exec: {vm: other, run: $(jq -Rs . <<<"say $(sometimes true && sometimes false)")}}"
expect_exit 0 "$orrery" fuzz it.yaml --jobs 1 --runs 40 --breed --json bred.json --html page.html
grep -q 'Assertions reached</dt><dd>1 of 2<' page.html || fail 'the page does not count the assertions'
expect_said 'assertion never reached, or never true: it is false'
expect_exit 0 jq -e '(.scenarios[0].coverage.probes["guests: it is true"] > 0) and (.never_reached.probes | index("guests: it is false"))' bred.json
