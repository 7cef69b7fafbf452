#!/usr/bin/env bash
# Tests that the first paragraph of a report tells each harm once and truly, and says what to change.
# shellcheck disable=SC2016 # backquotes are the report's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
expect_exit 0 "$PYTHON" scripts/first-paragraphs.py --orrery "$orrery" scenarios/proxmox
cd "$scratch" || exit 1

cat >world.yaml <<'END'
networks: {lan: 1Gbit/s, san: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan, san]}}
clients: {alice: {nics: [lan]}}
sans: {array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}}
clusters: {prod: {nodes: hv*, version: none}}
vms:
  web: {cluster: prod, node: hv1, memory: 1MiB, nics: [lan], failover: {boot-time: 1s}}
  db: {cluster: prod, node: hv2, memory: 1MiB, disks: [{size: 8MiB, place: array/vms}]}
end: {at: 30s}
END
cat >ceph.yaml <<'END'
networks: {lan: 10Gbit/s}
nodes: {pve1..pve3: {memory: 1GiB, nics: [lan], disks: [{size: 100GiB, model: nvme}]}}
clusters: {lab: {nodes: pve*, version: proxmox, pool: {disks: pve*/disk*, ceph: {network: lan}}, volumes: {rbd: {size: 1GiB, mirror: 3}}}}
vms: {db: {cluster: lab, node: pve1, memory: 1MiB, disks: [{size: 64MiB, place: lab/rbd}], guest: {ledgers: [{every: 1s}]}}}
end: {at: 2min}
END
cat >lone.yaml <<'END'
networks: {lan: 100Mbit/s}
nodes: {hv1..hv2: {memory: 1GiB, nics: [lan]}}
vms: {web: {node: hv1, memory: 32MiB, guest: {dirty: 20MB/s}}}
policy: {rounds: 1, when-not-converging: post-copy}
end: {at: 10min}
END

opens() { # FILE PATTERN OPTION...; the pattern has to match the whole paragraph
    local paragraph
    "$orrery" run "$1" "${@:3}" >out 2>errors
    paragraph=$(sed '/^$/,$d' out | tr -s ' \n' ' ')
    [[ ${paragraph% } =~ ^$2$ ]] || fail "$1 ${*:3} begins: $paragraph$(<errors)"
}
begins() { # FILE TIMELINE EXPECTATIONS PATTERN OPTION...
    opens "$1" "$4" --set "timeline=[$2]" --set "expect=[$3]" "${@:5}"
}

# A harm stands once, with its cause. The routine follows, and the suggested limit holds.
crash='{at: 5s, fault: {machine: hv1, crash: true}}'
outage='web was down for [0-9.]+ s from 5.000 s because hv1 lost power; it restarted on hv.'
begins world.yaml "$crash" '' "PASS although $outage"
expect_said 'prod removed hv1'
begins world.yaml "$crash" "$(sed -n 's/^  - //p' out)" "PASS $outage"
begins world.yaml "${crash/hv1/hv3}" '' 'PASS no VM was interrupted for a second or more hv3 lost power at 5.000 s'
begins lone.yaml "$crash" '' 'PASS although web has been down since 5 s because hv1 lost power'
! grep -q '^suggest' out || fail 'it suggests a limit for an outage without an end'

# The record of service has harm that no request noticed.
begins world.yaml '{at: 5s, fault: {machine: array, freeze: true, for: 3s}}' 'db.away < 1s' \
    'PASS .*db was without its disk on array/vms for 3.00 s .*array froze .*'
! tr -s ' \n' ' ' <out | grep -q 'was not using' || fail 'db does not use the array with its disk'
begins ceph.yaml '{at: 5s, fault: {link: pve1/ceph, down: true, for: 30s}}' '' 'PASS although db was without its disk on lab/rbd for 30.0 s .*' \
    --set networks.ceph=10Gbit/s --set 'nodes.pve1..pve3.nics=[lan, ceph]' --set clusters.lab.pool.ceph.network=ceph --set 'vms.db.guest={}'

# A snapshot holds the writes of a ledger back, as it does those of a load.
volume=(--set 'clusters.prod.volumes={V: array/vms}' --set vms.db.disks.0.place=prod/V --set 'vms.db.guest={ledgers: [{every: 1s, records: 64}]}')
begins world.yaml '{at: 5s, backup: {volume: prod/V, snapshot-time: 8s}}' 'db.io.longest-stall < 5s' 'FAIL .* but it was 7\.[0-9]+ s .*' "${volume[@]}"

begins world.yaml '{at: 5s, backup: {volume: prod/V, snapshot-time: 8s}}, {at: 20s, backup: {volume: prod/V, snapshot-time: 4s}}' '' \
    'PASS .*db had no disk for 7[^;]* during the backup; it also had no disk for 3.*' "${volume[@]}"

# An outage is told with what began it, and then with what prolonged it.
cut='{at: 5s, fault: {link: hv1/*, down: true}}'
begins world.yaml "$cut" '' 'PASS although web was down .* from 5.000 s because hv1 was cut off and then lost quorum; .*'
begins world.yaml "$cut, {at: 6s, shut-down: {machine: hv1}}" '' 'PASS although web .* because hv1 was cut off.*'
begins world.yaml '{at: 5s, fault: {machine: hv1, freeze: true}}, {at: 7s, fault: {machine: hv1, crash: true, for: 1s}}' '' \
    'PASS although web was down .* because hv1 hung, and then hv1 lost power at 7.000 s; it restarted on hv1 .*' \
    --set 'vms.web.failover.possible-owners=[hv1]'
begins world.yaml "${crash/hv1/hv2}, {at: 12s, fault: {machine: array, crash: true, for: 20s}}" '' \
    'PASS although db was down .* because hv2 lost power, and a fault of the storage delayed the restart; .*' \
    "${volume[@]}" --set 'vms.db.failover={boot-time: 10s}' --set end.at=90s
begins world.yaml '{at: 5s, fault: {machine: array/controller1, crash: true}}, {at: 60s, fault: {machine: array/controller2, crash: true, for: 20s}}' \
    '' 'PASS although db had no disk .* because array/controller2 lost power.*' "${volume[@]}" --set sans.array.controllers=2 --set end.at=100s

# A sentence that is cut short keeps the fault which only that sentence names.
begins world.yaml "${crash/hv1/hv2}, {at: 40s, fault: {machine: hv1, freeze: true, for: 2s}}, {at: 12s, fault: {machine: array, crash: true, for: 20s}}" \
    'db.away < 1s' 'FAIL .* db and web were down for up to 2.00 s because hv1 hung .*' "${volume[@]}" --set 'vms.db.failover={boot-time: 10s}' --set end.at=90s \
    --set 'vms.web.disks=[{size: 8MiB, place: prod/V}]' --set 'vms.app={cluster: prod, node: hv3, memory: 1MiB, disks: [{size: 8MiB, place: prod/V}], guest: {io: [{rate: 1/s}]}}'

# The outage of a planned failover is meant only if the failover succeeds.
begins lone.yaml '{at: 50s, fail-over: {vm: web, to: replica, how: planned}, outcome: failed}, {when: web.state != running, fault: {machine: hv2, crash: true}}' '' \
    'PASS although web (was|has been) down .* because a planned failover stopped the VM and did not finish.*' --set 'nodes.hv1..hv2.disks=[1GiB]' \
    --set 'vms.web={node: hv1, memory: 1MiB, disks: [64MiB], guest: {io: [{rate: 2/s, writes: 100%}]}, replica: {to: hv2, every: 30s, first-copy: done}}' \
    --set end.at=3min

# A link on which most pings would fail is harm to the VMs behind it. A lesser loss only gets no all-clear.
for fault in 'loss: 95%' 'corrupt: 35%' 'flap: {down: 400ms, up: 300ms}'; do
    begins world.yaml "{at: 5s, fault: {link: hv1/lan, $fault, for: 2s}}" '' 'PASS although web could hardly be reached on lan for 2.00 s .*'
done
begins world.yaml '{at: 5s, fault: {link: hv1/lan, loss: 95%, for: 2s}}' '' 'UNKNOWN .* accept: .unreachable/web. .*' --strict
begins world.yaml '{at: 5s, fault: {link: hv1/lan, loss: 20%, for: 2s}}' '' 'PASS hv1/lan lost 20% of its frames .*'
begins world.yaml '{at: 5s, fault: {link: hv3/san, loss: 50%, for: 10s}}' '' 'PASS hv3/san lost 50% of its frames .*'

begins ceph.yaml '{at: 10s, fault: {machine: pve3, crash: true, for: 1min}}' 'db.io.longest-stall < 30s' \
    'PASS db had no disk for [^;]* marks down after [0-9.]+ s lab/rbd lacked a copy for [0-9.]+ s pve3 lost power at 10 s for 60.0 s'
expect_said '`pool.ceph.heartbeat-grace: 20s`'

# The cause is the part that failed: a migration's target, or an array and not its paths.
opens "$root/scenarios/regress/lost-migration-has-no-downtime.yaml" \
    'PASS test was down [^;]* because the VM was paused, and then pve1 lost power at 9.1 s; .* which includes its outage after pve1 lost power.*' \
    --set end.at=4min
controllers=$root/scenarios/regress/requests-fail-when-controllers-change.yaml
opens "$controllers" '.* because array was told to hand over to its other controller.*'
begins "$controllers" '{at: 1s, fault: {machine: array, freeze: true, for: 2s}}' '' '.* because array froze.*'

begins world.yaml '{at: 5s, restart: web}' '' 'PASS .*web was down for [0-9.]+ s from 5.000 s because an order restarted the guest.*'
begins ceph.yaml '{at: 5s, fault: {link: pve1/ceph, down: true, for: 20s}}' '' 'PASS although db had no disk for [^;]* because pve1/ceph was down (lab|pve1).*' \
    --set networks.ceph=10Gbit/s --set 'nodes.pve1..pve3.nics=[lan, ceph]' --set clusters.lab.pool.ceph.network=ceph

# VMs share a sentence only if its reason is that of each.
begins "$root/scenarios/proxmox/failed-start.yaml" \
    '{at: 10s, fault: {machine: pve*, crash: true, for: 20s}}, {at: 10s, fault: {machine: nas, crash: true, for: 5min}}' '' \
    '.* hasty and web have [^(]*\(its node cannot open its CD\).* db has [^(]*a fault of the storage prevented the restart[^(]*\(its node cannot open its disks\).*'

# Lost data stand before a caveat, and earlier events are told as such.
opens "$root/scenarios/proxmox/replica-is-outdated.yaml" \
    'PASS db failed over [^;]*; it also was down for 2 min from 100 s, and .*'
expect_said 'db had earlier failed over'
expect_said 'up to 6 min old'

# The recorded headline is the report's, although the client waited for longer than the VM was down.
begins world.yaml "$crash, {at: 0s, ping: {from: alice, to: web, every: 1s}}" 'web.away < 1min' "PASS $outage alice .*" --record run.orr
expect_exit 0 "$orrery" export run.orr --what judged.run --jsonl headline.jsonl
grep -qE "PASS: $outage" headline.jsonl || fail "the headline is $(<headline.jsonl)"

# A name in a condition is tied to the label in the sentences.
begins world.yaml "$crash" 'each(vms/*.away < 1s)' 'FAIL .* \(web is Shop\) Shop was down .*' --set vms.web.label=Shop

# An UNKNOWN says what to change.
begins world.yaml "$crash" 'each(vms/*.downtime < 1s)' 'UNKNOWN [^;]*; use `vms/\*.(away|longest-pause)` instead .*'
begins world.yaml "$crash" 'web.downtime < 1min' 'UNKNOWN [^;]*: no migration of web had a downtime; use `web.(away|longest-pause)` instead .*'
begins lone.yaml '{when: web.state == lost, live-migrate: {vm: web, to: hv2}, as: move}' 'move.downtime < 1s' \
    'UNKNOWN [^;]*; change `when: web.state == lost`.*'
begins world.yaml "$crash" '' "UNKNOWN no check failed, .* add: accept: .outage/web. $outage" --strict

# Figures mean what their words say.
begins world.yaml "$crash, {at: 0s, ping: {from: alice, to: web, every: 1s}, as: ping}" 'ping.lost / ping.sent < 1%' \
    'FAIL [^,]*, but it was [0-9.]+ % .*'
begins lone.yaml '{at: 1s, live-migrate: {vm: web, to: hv2}, as: move},
    {when: move.step == post-copy, delay: 50ms, fault: {machine: hv1, crash: true}}' '' \
    '.*the source lost power \(in post-copy; the migration ended after 5 min.*'

cat >sweep.yaml <<'END'
extends: lone.yaml
timeline: [{at: 1s, live-migrate: {vm: web, to: hv2}, as: move}]
sweep: {fault: {machine: hv1, crash: true}, at: each move.step}
end: {at: 10s}
END
expect_exit 4 "$orrery" test sweep.yaml --strict --jobs 1
! grep -q 'but it was' out || fail "a caveat is told as a value: $(<out)"

# ---- the record of service in JSON ----
lacks() { # TIMELINE JQ-FILTER WANTED
    local got
    got=$("$orrery" run world.yaml --set "timeline=[$1]" --quiet --json - |
        jq -r "[.lacks[] | select(.harm) | $2] | flatten | map(tostring) | join(\" \")")
    [[ $got == "$3" ]] || fail "the lacks of $1 are: $got"
}
cut='{at: 5s, fault: {link: hv1/lan, down: true}, as: cut}'
causes='select(.lack == "running") | [.subject, .from_ns, .cause.item, .cause.at_ns, .prolonged_by.item]'
lacks "$cut, {at: 6s, fault: {machine: hv1, crash: true}, as: later}" "$causes" 'web 5000000000 cut 5000000000 later'
lacks "{at: 1s, power: {machine: web, do: pause}, as: held}, {at: 6s, fault: {machine: hv1, crash: true}, as: later}" \
    'select(.lack == "running") | [.cause.item, .prolonged_by.item]' 'held later'
lacks "{at: 1s, fault: {machine: hv3, crash: true}}, {at: 5s, fault: {machine: hv3, crash: true}, as: idle},
    {at: 5s, fault: {machine: web, freeze: true, for: 2s}, as: hang}" '.cause.item' hang
lacks '{at: 5s, fault: {machine: array, freeze: true, for: 3s}, as: first}, {at: 6s, fault: {link: hv2/san, down: true, for: 4s}, as: second}' \
    '[.lack, .amount, .cause.item, .prolonged_by.item]' 'disks 5000000000 first second'

# An unhealthy replica has no lack before its fault, and a split brain has a length.
"$orrery" run lone.yaml --quiet --json split.json --set 'nodes.hv1..hv2.disks=[1GiB]' --set end.at=3min \
    --set 'vms.web={node: hv1, memory: 1MiB, disks: [64MiB], replica: {to: hv2, every: 30s, first-copy: done}}' \
    --set 'timeline=[{at: 40s, fault: {link: hv1/lan, down: true}, as: cut}, {at: 2min, fail-over: {vm: web, to: replica, how: unplanned}}]'
jq -e '[.lacks[] | select(.lack == "data")] | any(.cause.item == "cut" and .from_ns >= 40e9) and
    any((.cause.reason | test("another site")) and (.ended | not) and .until_ns - .from_ns == .amount)' split.json >/dev/null ||
    fail "the lacks of a split brain are $(jq -c .lacks split.json)"

# ---- harm is worded from that record ----
# A later fault is not the cause of an outage, and a fault is told only of the parts that it hit.
begins world.yaml "$cut, {at: 6s, fault: {machine: hv1, crash: true}}" 'web.away < 1min' \
    'PASS web was down for [0-9.]+ s from 5.000 s because hv1 was cut off, and then hv1 lost power at 6.000 s; .* hv1/lan was down at 5.000 s .*'
begins world.yaml '{at: 1s, fault: {machine: hv3, crash: true}}, {at: 20s, fault: {machine: [hv2, hv3], crash: true, for: 1s}}' '' '.*'
expect_said 'hv2 lost power at 20.000 s for 1.00 s; hv3 was off already'
begins world.yaml '{at: 1s, fault: {link: hv3/san, down: true}}, {at: 2s, fault: {link: hv3/san, down: true, for: 1s}, as: again}' '' \
    '.*again had no effect at 2.000 s; hv3/san was out of service already.*'

# Each stall is told, and an outage comes before a longer stall, although a limit covers only the outage.
writes='vms.db.guest={io: [{writes: 50%, rate: 10/s}]}'
stalls='{at: 1s, fault: {machine: array, freeze: true, for: 9s}}, {at: 22s, fault: {machine: array, freeze: true, for: 2s}}'
begins world.yaml "$stalls" '' 'PASS .*db had no disk for [89][0-9.]* s, .*; it also had no disk for [12][0-9.]* s, from 22.*' --set "$writes"
begins world.yaml "$stalls, {at: 12s, fault: {machine: web, freeze: true, for: 2s}}" 'web.away < 1min' \
    'PASS web was paused for 2.00 s from 12.000 s by a fault .*db had no disk for .*' --set "$writes"

# The harm of many VMs is a count and the worst, and the details have the names.
cat >many.yaml <<'END'
extends: world.yaml
vms:
  app1..app5: {cluster: prod, node: hv3, memory: 1MiB, disks: [{size: 32MiB, place: prod/data}], guest: {ledgers: [{every: 100ms}]}}
sans: {array: {luns: {shared: 1GiB}}}
clusters: {prod: {volumes: {data: {lun: array/shared}}}}
END
begins many.yaml '{at: 5s, fault: {machine: array, freeze: true, for: 3s}}' '' \
    'PASS .*5 VMs had no disk for up to [0-9.]+ s, from 5[0-9.]* s, because array froze; app. waited longest.*'
expect_said 'those affected are app1..app5'

# A share is no LUN, a copy that a fault has stopped has no bottleneck, and unread records are not called whole.
cat >filer.yaml <<'END'
extends: world.yaml
file-servers: {nas: {portals: [san], disks: [8GiB], shares: {smb: {size: 4GiB, continuous: true}}}}
clusters: {prod: {share-pause-limit: 10s}}
vms: {db: {disks: [{size: 32MiB, place: nas/smb}], guest: {ledgers: [{every: 1s}]}}}
end: {at: 4min}
END
begins filer.yaml '{at: 10s, fault: {machine: nas, crash: true}}, {at: 11s, snapshot: db}' 'db.ledger.missing == 0' \
    'FAIL db was still down .*db has been down since [0-9.]+ s because hv2 could not reach the share.*'
expect_said 'but db could not read its records at the end, so some may be lost'
! tr -s ' \n' ' ' <out | grep -qE 'tightest limit|waits for its requests' || fail "a stopped copy has a bottleneck: $(<out)"
