#!/usr/bin/env bash
# Tests what a figure of downtime reads and covers, limits on unfinished orders and within an estimated range, and the advice
# for an undecided limit.
# shellcheck disable=SC2016 # backquotes are the report's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

# Runs a world, and leaves its report as one line in the file `said`.
runs() { # STATUS WORLD TIMELINE EXPECTATIONS OPTION...
    expect_exit "$1" "$orrery" run "$2.yaml" --jobs 1 --set "timeline=[$3]" --set "expect=[$4]" "${@:5}"
    tr -s ' \n' ' ' <out >said
}
says() { grep -qF -- "$1" said || fail "the report lacks '$1': $(head -c 500 said)"; }
omits() { ! grep -qF -- "$1" said || fail "the report has '$1': $(head -c 500 said)"; }

cat >cluster.yaml <<'END'
networks: {lan: 10Gbit/s, st1: 10Gbit/s}
sans: {array: {portals: [st1], disks: [1TiB], luns: {vms: 500GiB}}}
nodes: {hv1..hv3: {memory: 8GiB, nics: [lan, st1]}}
clusters: {prod: {nodes: hv*, version: 2019, volumes: {data: array/vms}}}
vms:
  web:
    cluster: prod
    node: hv1
    memory: 256MiB
    failover: {boot-time: 30s}
    disks: [{size: 1GiB, place: prod/data}]
    guest: {ledgers: [{every: 1s}]}
end: {at: 2min}
END
cat >pair.yaml <<'END'
networks: {lan: 100Mbit/s}
nodes: {hv1..hv2: {memory: 8GiB, nics: [lan], disks: [1TiB]}}
clients: {desk: {nics: [lan]}}
vms: {app: {node: hv1, memory: 64MiB, nics: [lan]}}
end: {at: 40s}
END
move='{at: 1s, live-migrate: {vm: app, to: hv2}, as: move}'

# ---- a figure reads the pause of a migration that failed ----
for order in 'patch: {cluster: prod, nodes: [hv1, hv2, hv3], reboot: 10s}' 'drain: {node: hv1}'; do
    timeline="{at: 30s, $order, as: night}, {at: 31s, fault: {machine: array, crash: true, for: 10s}}"
    for figure in night.longest-pause web.downtime web.longest-pause web.away; do
        runs 1 cluster "$timeline" "$figure < 2s"
        runs 0 cluster "$timeline" "$figure < 1min" --strict --set 'accept=[disk-stall, failed-order]'
    done
done

# ---- a limit covers only the outages that its figure has read ----
hang='{at: 20s, fault: {machine: hv*, freeze: true, for: 3s}}'
runs 4 cluster "$hang" 'web.longest-pause < 1s' --strict
says 'outage/web'
runs 1 cluster "$hang" 'web.away < 1s'
runs 0 cluster "$hang" 'web.away < 1min' --strict
runs 4 cluster "{at: 10s, live-migrate: {vm: web, to: hv2}}, $hang" 'web.downtime < 1min' --strict
says 'outage/web'

# ---- the time of an unfinished order is a lower bound ----
for limit in 'move.total-time < 2s' 'move.duration <= 2s' '{always: move.duration < 2s}' '{never: move.duration > 2s}' \
    'max(m*.duration) < 2s' 'move.end < 3s' 'move.end - move.start < 2s'; do
    runs 1 pair "$move" "$limit" --set end.at=4s
    says 'or more, because move had not ended'
done
for undecided in 'move.duration < 4s' 'move.duration > 2s' 'move.end < 5s' 'move.end'; do
    runs 4 pair "$move" "$undecided" --set end.at=4s
done
runs 4 pair "$move" '{never: move.end}' --set end.at=4s
for order in 'patch: {cluster: prod, nodes: [hv1, hv2, hv3], reboot: 20min}' 'drain: {node: hv1}' 'quick-migrate: {vm: web, to: hv2}' 'fail-over: {vm: web}'; do
    runs 1 cluster "{at: 30s, $order, as: order}" 'order.duration < 50ms' --set end.at=30100ms
done
runs 1 cluster '{at: 30s, fail-over: {vm: web}, as: order}' 'order.downtime < 5s' --set end.at=50s
replica=(--set 'vms.app.disks=[{size: 1GiB, used: 100MiB}]' --set 'vms.app.replica={to: hv2, every: 30s}')
runs 1 pair '' 'app.replica.first-copy.duration < 3s' "${replica[@]}" --set end.at=5s
runs 4 pair '' 'app.replica.first-copy.duration < 6s' "${replica[@]}" --set end.at=5s
cut='{when: app.state == paused, fault: {machine: hv*, crash: true}}'
for figure in move.downtime app.downtime; do
    runs 1 pair "$move, $cut" "$figure < 5s"
    runs 4 pair "$move, $cut" "$figure < 1h"
done

runs 4 cluster '{at: 30s, patch: {cluster: prod, nodes: [hv1, hv2, hv3], reboot: 20min}, as: night}' 'night.patched == 0'
says 'or more, because night had not ended'
runs 4 cluster '{at: 30s, patch: {cluster: prod, nodes: [hv1, hv2, hv3], reboot: 20min}, as: night}' 'night.moved <= 1'
runs 0 cluster '{at: 30s, patch: {cluster: prod, nodes: [hv1, hv2, hv3], reboot: 20min}, as: night}' 'night.moved >= 1' --set 'accept=[failed-order/night]'
runs 4 cluster '{at: 30s, drain: {node: hv1}, as: empty}' 'empty.moved == 0' --set end.at=30010ms

# ---- a limit on a sum has to leave room for the worst case of all its VMs ----
cat >three.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {prod: {nodes: hv*, version: proxmox}}
vms: {a1..a3: {cluster: prod, node: hv2, memory: 1MiB, failover: {boot-time: 10s}}}
end: {at: 5min}
END
crash='{at: 10s, fault: {machine: hv2, crash: true}}'
for sum in 'sum(a*.away)' 'a1.away + a2.away + a3.away'; do
    runs 4 three "$crash" "$sum < 10min" --strict
    says 'ha-timers'
    runs 0 three "$crash" "$sum < 15min" --strict
    no_boots=(--set 'vms.a1..a3.failover={}' --set 'clusters.prod={nodes: hv*, version: 2022, isolation: 0s}' --strict)
    runs 4 three "$crash" "$sum < 3min" "${no_boots[@]}"
    says 'rests on a missing input'
    runs 0 three "$crash" "$sum < 10min" "${no_boots[@]}"
done

# ---- a stall is just its fault only if it has met no other ----
slow='{at: 10s, fault: {disk: array/disk1, latency: 2s, for: 6s}}'
runs 0 cluster "$slow" 'web.restarts == 0'
omits caveat
runs 4 cluster "$slow, {at: 13s, fault: {link: array/controller1/st1, down: true, for: 100ms}}" 'web.restarts == 0' --strict
says disk-stall

# ---- a limit within the estimated range ----
dirty=(--set 'vms.app.guest={dirty: {rate: 8MB/s}}' --set end.at=3min --strict)
runs 0 pair "$move" 'move.downtime < 1h' "${dirty[@]}" --json range.json
most=$(jq '.ranges[0].most_downtime_ns' range.json)
for figure in move.downtime app.downtime app.away app.longest-pause; do
    runs 4 pair "$move" "$figure < ${most}ns" "${dirty[@]}"
    says 'rests on a missing input: app has no `dirty.working-set`'
    runs 0 pair "$move" "$figure <= ${most}ns" "${dirty[@]}"
done
runs 4 pair "$move" "move.total-time < $(jq '.ranges[0].most_time_ns' range.json)ns" "${dirty[@]}"
says 'so its migration may'
runs 4 pair "$move, {at: 0s, ping: {from: desk, to: app, every: 100ms}, as: probe}" 'probe.lost <= 3' "${dirty[@]}"
says 'so its downtime may'
runs 0 pair "$move" "move.downtime < ${most}ns" "${dirty[@]}" --set vms.app.guest.dirty.working-set=8MiB

# ---- a merge that waits until its VM is off ----
snapshot='{at: 1s, snapshot: app}, {at: 10s, delete-snapshot: app}'
old=(--set nodes.hv1..hv2.version=2008-r2 --set 'vms.app.disks=[{size: 1GiB, as: vhd}]' --set 'vms.app.guest={io: [{rate: 50/s, writes: 100%}]}')
runs 0 pair "$snapshot" 'app.snapshots.merged == 0B' "${old[@]}"
runs 4 pair "$snapshot, {at: 39s, power: {machine: app, do: power-off}}" 'app.snapshots.merged < 1GiB' "${old[@]}" --set end.at=39100ms
says 'still merging'

# ---- a later end is advised only if it can help ----
advises() { # ADVICE TIMELINE EXPECTATIONS OPTION...
    runs 4 pair "${@:2}"
    says "$1"
    omits 'later `end`'
}
advises 'expect `move.outcome` instead' "$move" 'move.total-time < 1min' --set 'policy={like: qemu, when-not-converging: abort}' \
    --set 'vms.app.guest={dirty: {rate: 20MB/s, working-set: 32MiB}}'
advises 'higher `count`' '{at: 1s, ping: {from: desk, to: app, every: 1s, count: 9}, as: probe}, {at: 3s, fault: {link: desk/lan, down: true, for: 20s}}' \
    'probe.longest-gap < 1min'
advises '`starts-with-node: true`' '{at: 3s, fault: {machine: hv1, crash: true, for: 1s}}' 'app.away < 1min'
advises 'start app again' '{at: 3s, power: {machine: app, do: power-off}}' 'app.away < 1min'
advises 'change `when: move.rounds > 50`' "$move, {when: move.rounds > 50, fault: {machine: hv1, crash: true}}" 'app.away < 1min'
runs 4 pair "$move" 'move.duration < 1min' --set end.at=2s
says 'later `end`'
