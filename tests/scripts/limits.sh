#!/usr/bin/env bash
# Tests that input beyond a limit of docs/reference/scenario/limits.md is refused within 100
# MiB of memory, and that running out of memory gives an error message.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
# shellcheck source=tests/lib/tools/limited-memory.sh
. "$root/tests/lib/tools/limited-memory.sh"

repeat() { # COUNT TEXT, in which & is a counter
    seq "$1" | sed "s/.*/$2/" | tr -d '\n'
}

long=$(repeat 100000 x)
refuses '64 levels' "name: $(repeat 100000 '[')"
refuses 'values, aliases expanded' "name: [$(repeat 300000 a,)]"
refuses '(10000)' "vms: {$(repeat 20000 'k&: 1,')}"
refuses '(1000)' "name: [$(repeat 2000 '\&a& 1,')]"
refuses '16 MiB' "name: &a $long\nexpect: [$(repeat 10000 '*a,')]"
refuses '16 MiB' "vary: {a: [$long]}\nname: $(repeat 10000 "\$a ")"
refuses '(10000)' "vary: {a: [$(repeat 100000 '&,')]}\nname: \$a"
refuses '4096 names' 'vms: {a1..a99999999: {}}'
refuses '1000000 values' "vms: {a1..a4096: {guest: {io: [$(repeat 5000 '{},')]}}}"
refuses '(100000)' "timeline: [$(repeat 150000 '{},')]"
refuses '(100000,' "timeline: [$(repeat 11 '{at: 1s, every: 1s, times: 10000, drain: n1},')]"
refuses '4096 characters' "timeline: [{when: $(repeat 50000 'n1..n2.up or '), drain: n1}]"
refuses 'at most 64' 'networks: {a: 1Gbit/s, b: 1Gbit/s}
lines: {l1..l4000: {between: [a, b], rate: 1Mbit/s}}'
refuses '4 MiB' 'extends: /dev/zero'
truncate -s 5G huge
refuses '256MiB' 'vms: {a: {node: n1, memory: 1GiB, guest: {trace: {file: huge}}}}'
refuses '64MiB' 'vms: {a: {node: n1, memory: 1GiB, guest: {trace: {file: /dev/zero}}}}'
refuses '4GiB' 'vms: {a: {node: n1, memory: 1GiB, guest: {machine: pc, boot: {kernel: huge}}}}'
expect_exit 2 within 102400 run huge
expect_said 4MiB
expect_exit 2 within 102400 test a.yaml --baseline huge
expect_said 1GiB

# A recording has the scenario with all defaults, which is far larger than its file. It still opens.
cat >many.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {n1: {memory: 1TiB, nics: [lan]}}
vms: {v1..v4096: {node: n1, memory: 64KiB, running: false, guest: {io: [], writers: [{pages: 4KiB, touch: 1/s}, {pages: 4KiB, touch: 1/s}]}}}
end: {at: 1ms}
YAML
expect_exit 0 "$orrery" run many.yaml --record many.orr
expect_exit 0 "$orrery" run many.orr

# Raise the memory limit in steps. Each run is either refused or gives the usual result.
cat >a.yaml <<'YAML'
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 64MiB, nics: [lan]}}
vms: {web: {node: node1, memory: 1MiB}}
timeline: [{at: 1ms, live-migrate: {vm: web, to: node2}}]
YAML
expect_exit 0 "$orrery" run a.yaml --json ample.json
refusals=0
for ((kib = 2048; kib < 500000; kib += kib / 16)); do
    within $kib --version &>/dev/null || continue
    within $kib run a.yaml --json scarce.json --html page.html &>out && break
    [[ $? -eq 2 && $(<out) == *memory* ]] || fail "with $kib KiB: $(<out)"
    refusals=$((refusals + 1))
done
[[ $refusals -gt 0 ]] || fail 'memory was never short'
cmp -s ample.json scarce.json || fail 'a run with little memory has another result'

# ---- files of gigabytes ----
expect_exit 2 within 102400 merge huge && expect_said 1GiB
