#!/usr/bin/env bash
# A guest's `healthy` is repeated at the end of a run and of each plan.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir empty || exit 1

write_scenario() { # COMMAND END ITEMS
    cat >it.yaml <<END
nodes: {node1: {memory: 1GiB}}
images: {it: {folder: empty}}
vms:
  a1..a2: {node: node1, memory: 96MiB, guest: {image: it, services: {s: echo >>starts; sleep 999}, healthy: {run: "$1", timeout: 4s}}}
  without: {node: node1, memory: 96MiB, guest: {image: it}}
timeline: [$3]
end: {$2}
END
}
write_scenario true 'at: 1s' ''
build_images it.yaml
while IFS='|' read -r status command end items said accepted; do
    write_scenario "$command" "$end" "$items"
    expect_exit "$status" "$orrery" run it.yaml --set "accept=[$accepted]"
    tr -s ' \n' ' ' <out >flat && mv flat out
    expect_said "$said"
done <<'END'
0|rmdir x && exit; mkdir x; false|at: 2s||after 1 failed attempt
5|echo 2 of 3; echo copies >&2; [ {name} = a1 ]|at: 2s||of a2 ended with status 1, and wrote '2 of 3', 'copies'
5|seq 9999; false|at: 2s||'9998', '9999'
5|echo stuck; sleep 99|at: 2s||did not end, and wrote 'stuck'
5|false|when: a1.ready, at-most: 2s||did not succeed in 4
5|false|when: a1.services.ended > 0, at-most: 2s||did not succeed in 4
0|pidof sleep|when: k.start, at-most: 1min|{at: 2s, as: k, fault: {machine: a1, kill: true, for: 9s}}|of a1 succeeded at 11
0|sleep 1; pidof sleep|at: 2s|{at: 2500ms, exec: {vm: a1, run: poweroff -f}}|of a1 succeeded|unstarted-order/exec1
0|false|at: 3s|{at: 2s, as: k, fault: {machine: a1, pause: true}}|was not judged: the fault k has no end
2| |at: 1s||run:
END

# An expectation can end a failing run long before the timeout, and the report still has the last attempt.
write_scenario 'echo not yet; [ {name} = a1 ]' 'at: 2s, after-failure: 1s' ''
sed -i 's/timeout: 4s/timeout: 1h/' it.yaml
expect_exit 1 "$orrery" run it.yaml --set 'expect=[a1.unhealthy-for == 0s, a2.unhealthy-for < 2s]' --json it.json
expect_said "of a2 ended with status 1, and wrote 'not yet'"
expect_exit 0 jq -e '.simulated_ns < 1e10 and [.expectations[].verdict] == ["unknown", "fail"]' it.json

# The guests recover 140 s after a fault. That is in time only after a long outage, and without a stated timeout.
while read -r status from length timeout; do
    write_scenario "awk '{ exit \$\$1 < 241 }' /proc/uptime" 'at: 102s' "{at: $from, fault: {machine: a1, pause: true, for: $length}}"
    sed -i "s/, timeout: 4s/$timeout/" it.yaml
    expect_exit "$status" "$orrery" run it.yaml
done <<'END'
0 1s 100s
5 91s 10s
5 1s 100s , timeout: 2min
END

# A service that has started twice is unhealthy here, so a search finds that with a kill.
write_scenario 'wc -l starts >n; cat n; grep -q ^1 n' 'when: a1.ready, then: 1s, at-most: 1min' ''
expect_exit 0 "$orrery" run it.yaml
expect_exit 5 "$orrery" fuzz it.yaml --jobs 1 --runs 20 --fail-fast --no-shrink
expect_said 'healthy'
expect_exit 0 "$orrery" debug findings/*plan* --vm a1 --run 'cat starts'
