#!/usr/bin/env bash
# Faults of TCP connections, items that start at a segment, and the search that uses both, under Debian's Linux.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

export ORRERY_IMAGES=${ORRERY_IMAGES:-$root/build/images}
cd "$scratch" && mkdir -p root/bin || exit 1
gcc -O1 -static -o root/bin/talk "$root/tests/data/software/talk.c" 2>/dev/null || skip 'gcc links no static programs'
cat >world.yaml <<'END'
networks: {lan: {rate: 10Gbit/s, subnet: 10.1.0.0/16}}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
images: {talk: {folder: root}}
vms:
  a: {node: node1, memory: 96MiB, nics: [lan], guest: {image: talk, services: {echo: {run: talk serve}}}}
  b: {node: node1, memory: 96MiB, nics: [lan], guest: {image: talk}}
end: {after-last: 1ms, at-most: 15s}
END
link='from: b, to: a, port: 7000'
back='from: a, to: b, port: 7000'

while IFS='|' read -r item complaint; do
    echo "{extends: world.yaml, timeline: [{$item}]}" >bad.yaml
    expect_exit 2 "$orrery" run bad.yaml
    expect_said "$complaint"
done <<END
segment: {from: node1, to: node2, port: 1}, fault: {machine: a, kill: true}|'segment' needs a VM that is a PC
segment: {from: a, to: a, port: 1}, fault: {machine: a, kill: true}|both ends are 'a'
segment: {from: c, to: a, port: 1, phase: sin}, fault: {connection: {$link}, tcp-drop: true}|syn
at: 1s, fault: {connection: {from: node1, to: node2, port: 1}, tcp-stall: true}|'tcp-stall' needs a VM that is a PC
at: 1s, fault: {connection: {$link}, tcp-stall: true, tcp-reset: true}|exclude each other
at: 1s, fault: {connection: {$link}, tcp-drop: true}|starts at a 'segment'
segment: {$link}, delay: 1ms, fault: {connection: {$link}, tcp-drop: true}|neither 'delay'
segment: {from: b, to: a, port: 1}, fault: {connection: {$link}, tcp-drop: true}|the port of the 'segment'
END

# The client prints 0 if all works, 1 if it is refused, 2 for a reset while it is idle, and 3 for one in an exchange.
# The VMs share a node until a moves. The array has the address 10.1.0.3, and a has 10.1.0.4.
cat >it.yaml <<END
extends: world.yaml
sans: {array: {portals: [lan], controllers: 1, disks: [1GiB], luns: {one: 64MiB}}}
timeline:
  - {at: 0.9s, fault: {connection: {$link}, tcp-reset: true}, as: vain}
  - {at: 1s, exec: &idle {vm: b, run: talk idle 10.1.0.4}, as: reset}
  - {at: 1.2s, fault: {connection: {$link}, tcp-reset: true}, as: both}
  - {at: 1.5s, exec: *idle, as: blind}
  - {at: 1.7s, fault: {connection: {$link}, tcp-blind-reset: true}, as: guess}
  - {at: 2s, exec: *idle, as: forgotten}
  - {at: 2.2s, fault: {connection: {$link}, tcp-half-open: true}, as: forget}
  - {at: 2.5s, exec: *idle, as: spared}
  - {at: 2.6s, fault: {connection: {$link}, tcp-refuse: true, for: 300ms}, as: refuse}
  - {at: 2.6s, exec: *idle, as: refused}
  - {at: 3s, fault: {connection: {$link}, tcp-hang: true, for: 300ms}, as: hang}
  - {at: 3s, exec: *idle, as: hung}
  - {at: 4.5s, exec: *idle, as: older}
  - {at: 4.6s, exec: *idle, as: younger}
  - {at: 4.7s, fault: {connection: {$link, nth: 2}, tcp-reset: true}}
  - {at: 5s, exec: *idle, as: unanswered}
  - {at: 5.1s, exec: *idle, as: bystander}
  - {segment: {$back, phase: turn, since: 5s}, fault: {connection: {$link}, tcp-reset: true}}
  - {at: 5.5s, exec: *idle, as: repeated}
  - {segment: {$link, phase: first-data, since: 5.5s}, fault: {connection: {$link}, tcp-drop: true}, as: drop}
  - {at: 6.5s, exec: *idle, as: stalled}
  - {at: 6.6s, exec: *idle, as: prompt}
  - {segment: {$back, since: 6.5s}, fault: {connection: {$link}, tcp-stall: true, for: 500ms}}
  - {at: 8s, exec: {vm: b, run: talk flood 10.1.0.4}, as: flood}
  - {segment: {$link, since: 8s}, nth: 25, fault: {connection: {$link, end: to}, tcp-reset: true}}
  - {at: 8.5s, exec: &portal {vm: b, run: talk portal 10.1.0.3}, as: portal}
  - {at: 8.7s, fault: {connection: &iscsi {from: b, to: array/controller1, port: 3260}, tcp-reset: true}, as: ends}
  - {at: 8.8s, exec: *portal, as: closed}
  - {segment: {from: b, to: array/controller1, port: 3260, phase: syn}, nth: 2, fault: {connection: *iscsi, tcp-refuse: true}}
  - {at: 9s, exec: {vm: a, run: ip address add 10.1.9.9/16 dev eth0}}
  - {at: 9.1s, exec: {vm: b, run: talk idle 10.1.9.9}, as: floating}
  - {at: 9.3s, fault: {connection: {$link}, tcp-reset: true}}
  - {at: 9.5s, exec: *idle, as: moved}
  - {at: 9.55s, live-migrate: {vm: a, to: node2}, as: move}
  - {when: move.end, fault: {connection: {$link}, tcp-half-open: true}}
  - {at: 11s, exec: *idle, as: cut}
  - {segment: {$link, phase: turn, since: 11s}, fault: {machine: a, crash: true, for: 1ms}}
  - {at: 13s, fault: {connection: {$link}, tcp-reset: true}, as: late}
expect:
  - vain.hits == 0 and late.hits == 0
  - reset.value == 2 and both.hits == 2
  - blind.value == 0 and guess.hits == 2
  - forgotten.value == 3 and forget.hits == 1
  - spared.value == 0 and refused.value == 1 and refuse.hits == 1
  - hung.value == 0 and hung.end > 4.3s and hang.hits == 1
  - older.value == 0 and younger.value == 2
  - unanswered.value == 3 and bystander.value == 0
  - repeated.value == 0 and repeated.end > 6s and drop.hits == 1
  - stalled.value == 0 and stalled.end > 7.3s and prompt.end < 7s
  - flood.value == 3
  - portal.value == 2 and ends.hits == 2 and closed.value == 1
  - floating.value == 2
  - moved.value == 3 and move.outcome == succeeded
  - cut.value == 3
END
build_images it.yaml
expect_exit 0 "$orrery" run it.yaml --verbose
tr -s ' \n' ' ' <out | grep -q 'vain hit no conn' || fail "a fault without a hit is not named: $(<out)"

# Only a second reset, on the connection that follows the first, makes the client print 3.
# Standard error would say if the run from time 0 had another hash than the fork.
cat >twice.yaml <<'END'
extends: world.yaml
timeline: [{at: 1s, exec: {vm: b, run: talk retry 10.1.0.3}, as: client}]
expect: [{never: client.value == 3}]
END
expect_exit 1 "$orrery" fuzz twice.yaml --jobs 1 --runs 200 --fail-fast --faults calls
[[ $(grep -c 'segment: ' out) == 2 && $(<out) != *differs* ]] || fail "$(<out)"
