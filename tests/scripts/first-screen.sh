#!/usr/bin/env bash
# Tests that a report begins with the main result, and mentions harm that no expectation covers.
# shellcheck disable=SC2016 # backquotes are the report's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

cat >pool.yaml <<'END'
networks: {lan1..lan2: 25Gbit/s}
nodes: {hv1..hv4: {memory: 8GiB, nics: [lan1, lan2], disks: [{size: 100GiB, model: nvme}]}}
clusters: {prod: {nodes: hv*, version: 2022, isolation: 0s, pool: hv*/disk*, volumes: {V1..V3: {size: 4GiB, mirror: 3}}}}
vms:
  db: {cluster: prod, node: hv3, memory: 1MiB}
  web1..web3: {cluster: prod, node: hv4, memory: 1MiB, disks: [{size: 8MiB, place: prod/V1..V3}], guest: {io: [{rate: 1/s, writes: 100%}]}}
timeline:
  - {at: 1s, patch: {cluster: prod, nodes: [hv1], reboot: 10s}}
  - {at: 30s, fault: {machine: hv3, crash: true}, as: crash}
end: {at: 70s}
END
offers() { # STATUS CONDITIONS EXPECTATIONS
    local offered
    expect_exit "$1" "$orrery" run pool.yaml --set "expect=[$3]"
    offered=$(sed -n 's/^  - //p' out | paste -sd,)
    [[ $offered == "$2" ]] || fail "with '$3' it offers '$offered'"
}
stalls='each(vms/*.io.longest-stall < 30s)'
offers 0 "db.away < 2min,$stalls" 'db.state == running, web1.away < 1s, each(*.io.failed == 0)'
head -n 1 out | grep -q '^PASS  although db was down for' || fail 'the harm is not in the first line'
sed '/^$/q' out | grep -q 'the patch of prod' || fail 'the result of the order does not follow it'
grep -qE '^hv1 .* 10\.. s .* patched$' out || fail 'the patched node has no row'
[[ $(grep -c 'V[0-9] lacked a copy' out) == 1 ]] || fail 'the volumes have several sentences'
offers 0 "$stalls" '{within: 95s, after: crash.start, holds: db.restarts == 1 and db.state == running}'
# db has no `boot-time`, so the advice leaves room for a boot. A limit close to the 20 s of the run gets a caveat.
offers 4 '' "db.away < 30s,$stalls"
expect_said 'the limit on `db.away` rests on a missing input'
offers 0 '' "db.away < 2min,$stalls"
! grep -q 'missing input' out || fail 'the advice has brought a caveat'
offers 0 '' 'max(*.away) < 1h, each(web*.io.latency.max < 1h)'
offers 1 '' '{never: crash.start and db.state == lost}'
expect_said 'expected `never crash.start and db.state == lost`, but it was lost, at'

# The VM that lost most does not hide the one that was down longest.
cat >site.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv2: {memory: 1GiB, nics: [lan], disks: [9GiB]}}
vms:
  a1..a3: {node: hv1, memory: 1MiB, disks: [8MiB], guest: {io: [{rate: 1/s, writes: 100%}]}, replica: {to: hv2, every: 5min}}
  late: {node: hv1, memory: 1MiB, disks: [8MiB], guest: {io: [{rate: 1/s, writes: 100%}]}, replica: {to: hv2, every: 30s}}
timeline:
  - {at: 50s, fault: {machine: hv1, crash: true}}
  - {at: 60s, fail-over: {vm: a1..a3, to: replica, how: unplanned}}
  - {at: 230s, fail-over: {vm: late, to: replica, how: unplanned}}
END
expect_exit 0 "$orrery" run site.yaml
expect_said '4 VMs were down for up to 3 min 10 s from 50 s because hv1 lost power; they restarted on hv2; late was down longest'

# Aggregates such as each() leave out a VM that is off, and include it once it runs.
cat >off.yaml <<'END'
nodes: {hv: {memory: 1GiB, disks: [1GiB, 1GiB]}}
vms:
  a1..a2: {node: hv, running: false, memory: 1MiB, disks: [{size: 8MiB, place: hv/disk2}], guest: {io: [{rate: 10/s}]}}
  b: {node: hv, memory: 1MiB, disks: [{size: 8MiB, place: hv/disk1}], guest: {io: [{rate: 10/s}]}}
timeline:
  - {at: 1s, fault: {disk: hv/disk2, read-errors: 100%}, as: errors}
  - {at: 5s, power: {machine: a2, do: power-on}, as: begin}
END
for form in 'always: each(*.io.failed == 0)' 'never: any(*.io.failed > 0)' 'always: sum(*.io.failed) == 0'; do
    expect_exit 0 "$orrery" run off.yaml --set "expect=[{$form}]" --set 'end={at: 4s}' --set 'accept=[unstarted-order/begin]'
    expect_exit 1 "$orrery" run off.yaml --set "expect=[{$form}]" --set 'end={at: 8s}'
    expect_exit 1 "$orrery" run off.yaml --set "expect=[{$form}]" --set 'end={at: 4s}' --set timeline.0.fault.disk=hv/disk1
done
expect_exit 0 "$orrery" run off.yaml --set 'expect=[{within: 1s, after: errors.start, holds: each(*.io.failed == 0)}, begin.duration < 1s]'
expect_exit 4 "$orrery" run off.yaml --set 'expect=[{always: a1.io.failed == 0}]'

# A migration has a duration, and the pattern of a drain still means the drain. The formula counts all links.
cat >drain.yaml <<'END'
networks: {lan: {rate: 1Gbit/s, team: 2}}
nodes: {hv1..hv2: {memory: 1GiB, nics: [lan], migration: {transport: smb}}}
vms: {db: {node: hv1, memory: 64MiB}}
timeline: [{at: 1s, drain: hv1, as: empty}]
expect:
  - each(empty-*.duration == empty-*.total-time)
  - sum(empty*.duration) == empty.duration and count(empty*.duration > 0s and empty*.outcome == succeeded) == 1
END
expect_exit 0 "$orrery" run drain.yaml --formula
tr -s ' \n' ' ' <out | grep -q 'a second (1.8. Gbit/s in' || fail "the formula has one link: $(grep -A1 ^Formula out)"
