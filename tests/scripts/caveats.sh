#!/usr/bin/env bash
# Tests which harm gives a caveat, what `strict` and `accept` make of it, and that every output has it.
# shellcheck disable=SC2016 # backquotes and dollars are the scenario's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

has() { grep -qE -- "$2" "$1" || fail "$1 lacks '$2': $(head -c 600 "$1")"; }

cat >world.yaml <<'END'
networks: {lan: 1Gbit/s, front: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan, front]}, lone: {memory: 1GiB, nics: [lan]}}
clients: {desk: {nics: [front]}}
clusters: {prod: {nodes: hv*, version: none}}
vms:
  db: {cluster: prod, node: hv1, memory: 1MiB, nics: [front], failover: {boot-time: 0s}}
  old1..old2: {node: lone, memory: 1MiB}
end: {at: 40s}
END

# ---- what covers a harm ----
# Checks that a strict run has exactly these open caveats, and passes if they are accepted.
gives() { # NAMES TIMELINE EXPECTATIONS OPTION...
    local names run=("$orrery" run world.yaml --strict --set "timeline=[$2]" --set "expect=[$3]" "${@:4}")
    if [[ -n $1 ]]; then
        ! "${run[@]}" --json gives.json >out 2>&1 || fail "$1 does not stop a strict run of $2"
        names=$(jq -r '[.caveats[]? | select(.accepted | not) | .name] | join(", ")' gives.json)
        [[ $names == "$1" ]] || fail "'$names' instead of '$1' for $2 and $3"
    fi
    expect_exit 0 "${run[@]}" --set "accept=[$1]"
}
crash='{at: 5s, fault: {machine: hv1, crash: true}, as: crash}'
for weak in '' 'db.away >= 0s' 'db.away != 1s' 'db.state == running or db.away < 1s' 'any(vms/*.longest-pause < 1s)' '{never: db.state == paused}'; do
    gives outage/db "$crash" "$weak"
done
for sound in 'db.away < 1min' 'db.away > 1s' 'db.restarts == 1' 'db.node != hv1' '{never: db.away > 1min}' 'db.state != running or db.away < 1min' 'max(d*.away) < 1min'; do
    gives '' "$crash" "$sound"
done

# An instant is never false, so these conditions cannot fail.
for idle in 'never: not crash.start and db.restarts == 0' 'always: crash.start or db.restarts > 0'; do
    gives untested-limit/crash "$crash" "db.away < 1min, {$idle}"
done
gives '' "$crash" 'db.away < 1min, {never: crash.start and db.restarts > 1}'

# A ping covers only an outage that it has noticed.
gives 'outage/db, untested-limit/probe' "$crash, {at: 1s, ping: {from: desk, to: db, every: 1s, count: 2}, as: probe}" 'probe.lost == 0'
gives '' "$crash, {at: 1s, ping: {from: desk, to: db, every: 1s}, as: probe}" 'probe.lost < 30'

loss='{at: 5s, fault: {machine: lone, crash: true}}'
for weak in 'each(vms/*.state != running or vms/*.longest-pause < 1s)' 'each(old*.state != paused)' 'any(vms/*.state == running)'; do
    gives outage "$loss" "$weak"
done
gives outage/old2 "$loss" 'old1.state == lost'
gives '' "$loss" 'each(old*.state != running)'

order='{at: 6s, live-migrate: {vm: old1, to: hv2}, as: move}, {at: 5s, fault: {machine: hv2, crash: true}}'
gives disturbed-order/move "$order" 'move.outcome != succeeded or old1.node == hv2'
gives '' "$order" 'move.outcome != succeeded'
cut='{at: 1s, fault: {link: hv1/front, down: true}}, {at: 2s, ping: {from: desk, to: db, every: 1s}, as: ping}'
gives 'unreachable/db, unanswered-traffic/ping' "$cut" 'ping.lost >= 0'
gives '' "$cut" 'ping.lost > 0'
majority='{at: 5s, fault: {machine: [hv2, hv3], crash: true, for: 15s}}'
gives quorum-loss/prod "$majority" 'db.away < 1min, prod.quorum'
gives '' "$majority" 'db.away < 1min, prod.without-quorum < 1min'
gives cut-short '' 'db.state == running' --set 'end={when: db.restarts > 0, at-most: 10s}' --verbose
! grep -q 'kept its quorum' out || fail 'a run that was cut short denies harm'

gives 'unreachable/db, untested-limit/ping' '{at: 1s, ping: {from: desk, to: db, every: 1s, count: 2}, as: ping}, {at: 9s, fault: {link: hv1/front, down: true}}' 'ping.lost == 0'
own_cable='{at: 1s, ping: {from: desk, to: db, every: 1s}, as: ping}, {at: 5s, fault: {link: desk/front, down: true, for: 5s}}'
gives 'unanswered-traffic/ping, untested-limit/ping' "$own_cable" 'ping.rtt.max < 1s'
gives '' "$own_cable" 'ping.longest-gap < 10s'
back='{within: 15s, after: crash.start, holds: db.state == running}'
gives '' "$crash" "$back"
gives outage/db "$crash, {at: 25s, fault: {machine: hv2, freeze: true, for: 3s}}" "$back, prod.without-quorum < 9s"
# A period that ends before the cluster has noticed the fault covers nothing.
isolation='{at: 5s, fault: {link: [hv1/lan, hv1/front], down: true}, as: cut}'
gives 'outage/db, untested-limit/cut' "$isolation" '{within: 1s, after: cut.start, holds: db.state == running}'
gives '' "$isolation" '{within: 15s, after: cut.start, holds: db.state == running}, db.away < 15s'
gives '' "$crash" '{within: 1s, after: crash.start, holds: hv1.state != running}, db.away < 15s'

flaps='{at: 5s, every: 20s, times: TIMES, fault: {machine: hv3, crash: true, for: 1s}, as: flap}'
gives unstarted-fault/flap "${flaps/TIMES/3}" 'db.away == 0s'
gives '' "${flaps/TIMES/2}" 'db.away == 0s'

move='{at: 10s, live-migrate: {vm: db, to: hv2}, as: move}'
pings='ping: {from: desk, to: db, every: 1s, count: 4}, as: probe'
gives untested-limit/probe "$move, {at: 20s, $pings}" 'probe.lost == 0'
gives untested-limit/probe "$move, {at: 1s, $pings}, {at: 2s, live-migrate: {vm: old1, to: hv2}}" 'probe.lost == 0'
gives '' "$move, {at: 8500ms, $pings}" 'probe.lost == 0'
gives '' "$move, {when: move.end, delay: 1s, $pings}" 'probe.lost == 0'

gives untested-limit/probe "$move, {at: 9999ms, ping: {from: desk, to: db, every: 1ms, count: 4}, as: probe}" 'probe.lost == 0'
gives untested-limit/probe "$crash, {at: 3s, $pings}" 'probe.longest-gap < 5s, db.restarts == 1'
gives untested-limit/probe "{at: 5s, fault: {link: hv1/front, down: true, for: 9s}}, {at: 3s, $pings}" 'probe.lost < 5'
patient='{at: 1s, ping: {from: desk, to: db, every: 1s, timeout: TIME}, as: probe}, {at: 5s, fault: {link: hv1/front, down: true, for: 900ms}}'
gives untested-limit/probe "${patient/TIME/1min}" 'probe.lost < 5'
gives '' "${patient/TIME/10s}" 'probe.lost < 5'
gives unexposed '{at: 1s, ping: {from: desk, to: db}, as: probe}' 'probe.lost == 0, db.away < 30s'
gives untested-limit/db "$move" 'db.paused-for < 1us'
gives '' "$move" '{always: db.paused-for < 1s}'
empty='{at: 20s, fault: {machine: hv3, crash: true}, as: late}'
gives unexposed/late "$move, $empty" 'move.downtime < 1s'
gives unexposed/late "$empty" 'db.away < 30s'
gives unexposed/late "$move, ${empty/hv3/hv1}" 'db.away < 30s'
gives '' "$move, ${empty/hv3/hv2}" 'db.away < 30s'
gives '' "$empty" 'each(vms/*.away == 0s)'
gives 'untested-limit/db, unexposed' '' 'each(d*.away < 1s)' --set vms.db.running=false
gives early-end/db "$move" 'move.downtime < 1s' --set 'vms.db.guest={demand: {size: 512KiB, phases: [{at: 5min, size: 2MiB}]}}'
copy='{at: 5s, export: {vm: old1}, as: copy}'
gives untested-limit/copy "$copy" 'copy.duration < 1min' --set 'nodes.lone.disks=[1GiB]' --set 'vms.old1..old2.disks=[{size: 16MiB, as: vhdx}]'
gives '' "$copy" 'copy.duration < 1min' --set 'nodes.lone.disks=[1GiB]' --set 'vms.old1..old2.disks=[{size: 16MiB, as: vhdx, used: 1MiB}]'
# shellcheck disable=SC2016 # The variable is the scenario's.
printf 'extends: world.yaml\nranges: {rate: [1Gbit/s, 1Mbit/s]}\nnetworks: {front: $rate}\nexpect: [db.state == running]\n' >ranged.yaml
expect_exit 4 "$orrery" run ranged.yaml --strict
has out 'accept: \[other-cells\]'

night='{at: 5s, patch: {cluster: prod, reboot: 5s}, as: night}'
gives failed-order/night "$night" 'night.patched <= 3' --set vms.db.migration=none
gives '' "$night" 'night.patched == 0' --set vms.db.migration=none
gives 'unstarted-vm/db, unexposed/crash' "$crash" 'db.away < 1s' --set vms.db.running=false
gives unexposed/crash "$crash" 'each(vms/*.away < 1s)' --set vms.db.running=false
gives unexposed '' 'each(vms/*.away < 1s)'
gives unexposed/move "$move, {at: 1s, ping: {from: desk, to: hv1}, as: probe}" 'probe.lost == 0'
gives unexposed/slow "$move, {at: 1s, fault: {link: hv1/lan, delay: 1ms, for: 5s}, as: slow}" 'move.total-time < 1s'
gives '' "$move, {at: 1s, fault: {link: hv1/lan, delay: 1ms, for: 15s}, as: slow}" 'move.total-time < 1s'
volumes=(--set 'sans={array: {portals: [lan], disks: [1GiB], luns: {one: 256MiB}}}' --set 'clusters.prod.volumes={V: array/one}')
gives unprotected/db '{at: 5s, backup: {volume: prod/V}}' 'prod.quorum' \
    --set 'sans={array: {portals: [lan], disks: [1GiB], luns: {one: 256MiB, two: 256MiB}}}' --set 'clusters.prod.volumes={V: array/one, W: array/two}' \
    --set 'vms.db.disks=[{size: 8MiB, place: prod/V}, {size: 8MiB, place: prod/W}]'
moved=(--set 'sans={array: {portals: [lan], disks: [1GiB], luns: {one: 256MiB, two: 256MiB}}}' --set 'clusters.prod.volumes={V: array/one, W: array/two}'
    --set 'vms.db.disks=[{size: 8MiB, used: 1MiB, place: prod/V}]')
copy='{at: 5s, move-storage: {vm: db, to: prod/W}}, {at: 20s, backup: {volume: VOLUME}, as: copy}'
gives untested-limit/copy "${copy/VOLUME/prod/V}" 'copy.duration < 1min' "${moved[@]}"
gives '' "${copy/VOLUME/prod/W}" 'copy.duration < 1min' "${moved[@]}"
for order in 'maintenance: {volume: prod/V, for: 1s}' 'backup: {volume: prod/V}' 'redirect: {volume: prod/V}' 'move-volume: {volume: prod/V, to: hv3}'; do
    gives unexposed/other "{at: 5s, $order, as: other}" 'db.away < 1s' "${volumes[@]}"
done
gives unexposed/late "$empty" 'db.away < 30s, prod.quorum'
gives '' "$empty" 'db.state == running, prod.quorum'
gives unexposed/night '{at: 5s, patch: {cluster: prod, nodes: [hv2], reboot: 5s}, as: night}' 'db.away < 1s'
gives unexposed/late "$move, $empty, {at: 9s, fault: {link: hv1/lan, delay: 1ms}}" 'move.downtime < 1s'
gives unexposed/load "$move, {at: 10s, tcp-bulk: {from: hv1, to: desk, over: front, bytes: 1MB}, as: load}" 'move.total-time < 1s'
expect_exit 0 "$orrery" run "$root/scenarios/streams-lose-a-network.yaml" --strict
gives unexposed/pause '{at: 5s, pause-node: {node: hv1}, as: pause}' 'db.away < 1s'
gives untested-limit/probe "$move, {at: 1s, ping: {from: desk, to: db, every: 20s}, as: probe}" 'probe.lost == 0'
busy='vms.db.guest={dirty: {rate: 10kB/s, phases: [{at: AT, for: 3s, rate: 100kB/s}]}}'
gives untested-limit/move "$move" 'move.downtime < 1s' --set "${busy/AT/2s}"
gives '' "$move" 'move.downtime < 1s' --set "${busy/AT/9s}"
gives untested-limit/db "$move, {at: 2s, live-migrate: {vm: old1, to: hv1}}" 'db.node != old1.node'
gives outage/old1 '{at: 5s, fault: {machine: old1, crash: true}}' 'prod.quorum'
gives failed-order/back "$move, {at: 20s, live-migrate: {vm: db, to: hv1}, as: back}" 'db.node == hv1' --set vms.db.migration=none
gives idle-fault/again '{at: 5s, fault: {machine: old1, freeze: true}}, {at: 9s, fault: {machine: old1, freeze: true}, as: again}' 'old1.state == frozen'

# ---- an end that comes too early ----
gives early-end '{at: 39s, fault: {machine: [hv2, hv3], crash: true}}' prod.quorum --verbose
! grep -q 'kept its quorum' out || fail 'a run that ended early denies harm'
gives '' '{at: 39s, fault: {machine: hv3, crash: true}}' prod.quorum
gives 'early-end/db, early-end' '{at: 5s, fault: {between: hv1, and: [hv2, hv3], partition: true}}' prod.quorum --set clusters.prod.version=2019
gives early-end '{at: 39s, fault: {machine: [hv2, hv3], crash: true}}' 'hv1.state == running'
gives unstarted-order/late '{at: 50s, drain: {node: hv1}, as: late}' 'db.away < 1s'
gives '' "$crash, {when: db.state == failed, restart: {vm: db}}" 'db.away < 1min'

# ---- disks and replicas ----
gives 'lost-storage/db, early-end' '{at: 5s, fault: {machine: array, crash: true}}' '' \
    --set 'sans={array: {portals: [lan], disks: [4GiB], luns: {vms: 1GiB}}}' --set 'vms.db.disks=[{size: 16MiB, place: array/vms}]'
ledger=(--set 'nodes.lone.disks=[4GiB]' --set 'vms.app={node: lone, memory: 1MiB, failover: {boot-time: 0s}, disks: [{size: 64MiB}], guest: {ledgers: [{every: 2s}]}}')
gives reverted-disks/app '{at: 5s, snapshot: {vm: app, name: s}}, {at: 20s, apply-snapshot: {vm: app, name: s}}' 'app.ledger.missing == 0' "${ledger[@]}"
replica=("${ledger[@]}" --set 'nodes.dr={memory: 1GiB, nics: [lan], disks: [4GiB]}' --set 'vms.app.replica={to: dr, every: 30s, first-copy: done}')
pause='{at: 5s, replicate: {vm: app, do: pause}}'
gives unprotected/app "$pause" 'app.replica.age < 5min' "${replica[@]}"
gives '' "$pause" 'app.replica.state == paused' "${replica[@]}"
gives unprotected/app '{at: 35s, fault: {machine: dr, crash: true}}' 'app.state == running' "${replica[@]}"
gives split-brain/app '{at: 5s, fault: {link: dr/lan, down: true}}, {at: 9s, fail-over: {vm: app, to: replica, how: unplanned}}' \
    'app.replica.lost < 5min' "${replica[@]}"

planned='{at: 5s, fail-over: {vm: app, to: replica, how: planned}, as: over}'
gives '' "$planned" 'over.lost-records == 0' "${replica[@]}"
gives lost-storage/app "$planned" 'over.lost-bytes == 0B' "${replica[@]}" --set 'vms.app.disks=[{size: 64MiB}, {size: 8MiB, used: 1MiB, replicate: false}]'
gives unreachable/app "$planned" 'app.away < 1min' "${replica[@]}" --set 'nodes.lone.nics=[lan, front]' --set 'vms.app.nics=[front]' --set 'vms.app.replica.nics={front: lan}'
gives unanswered-traffic/probe "$planned, {at: 1s, ping: {from: hv1, to: app, every: 1s}, as: probe}" 'app.away < 1min' "${replica[@]}" \
    --set networks.far=1Gbit/s --set 'lines={wan: {between: [lan, far], rate: 100Mbit/s}}' --set 'nodes.dr.nics=[far]' --set 'vms.app.nics=[lan]' --set 'vms.app.replica.nics={lan: far}'
deletion='{at: 5s, snapshot: app}, {at: 9s, delete-snapshot: app}'
gives pending-merge/app "$deletion" '' "${ledger[@]}" --set 'vms.app.snapshots={live-merge: false}'
gives '' "$deletion" app.snapshots.merging "${ledger[@]}" --set 'vms.app.snapshots={live-merge: false}'
volume=(--set 'sans={array: {portals: [lan], disks: [4GiB], luns: {vms: 1GiB}}}' --set 'clusters.prod.volumes={V: {lun: array/vms}}'
    --set clusters.prod.version=2022 --set 'vms.db.disks=[{size: 16MiB, place: prod/V}]')
gives still-down/db '{at: 9s, maintenance: {volume: prod/V}}' prod.quorum "${volume[@]}"
gives still-down/db '{at: 9s, maintenance: {volume: prod/V, for: 5s}}' prod.quorum "${volume[@]}"
gives '' '{at: 9s, power: {machine: db, do: power-off}}' prod.quorum

# The figure of an order covers no later outage.
gives outage/app "$planned, {when: over.end, delay: 5s, fault: {machine: dr, freeze: true, for: 3s}}" 'over.downtime < 9s' "${replica[@]}"

# The replica of a dead VM is no harm of its own, and does not fall behind.
gives '' "$loss" 'each(old*.state == lost), app.state == lost' "${replica[@]}" --set end.at=5min --verbose
! grep -q 'fell .* behind' out || fail 'the replica of a dead VM falls behind'

# ---- a fault is no caveat of itself ----
both_run='each(old*.state == running)'
blink='{at: 5s, fault: {machine: lone, freeze: true, for: 3s}}'
gives '' "$blink" "$both_run"
gives '' '{at: 5s, power: {machine: lone, do: freeze}}, {at: 8s, power: {machine: lone, do: thaw}}' "$both_run"
gives outage/db "${blink/lone/hv1}" 'db.state == running'
gives outage/app "$blink" 'app.state == running' "${replica[@]}"
power_cut='{at: 5s, fault: {machine: lone, crash: true, for: 2s}}, {at: TIME, power: {machine: old1, do: power-on}}'
gives outage/old2 "${power_cut/TIME/7100ms}" 'old1.state == running'
gives 'outage/old2, outage/old1' "${power_cut/TIME/20s}" 'old1.state == running'
starts=(--set vms.old1..old2.starts-with-node=true)
gives '' '{at: 5s, fault: {machine: lone, reboot: true}}' "$both_run" "${starts[@]}"
gives '' '{at: 5s, power: {machine: lone, do: power-off}}, {at: 8s, power: {machine: lone, do: power-on}}' "$both_run" "${starts[@]}"
gives '' "${blink/lone/db}" 'db.state == running'
gives '' '{at: 5s, fault: {machine: "hv*", crash: true, for: 9s}}' 'db.away < 1min'
served=(--set 'nodes.lone.nics=[lan, front]' --set 'vms.app={node: lone, memory: 1MiB, nics: [front]}')
cable='{at: 5s, fault: {link: lone/front, down: true, for: 3s}}'
gives '' "$cable" 'app.state == running' "${served[@]}"
gives unreachable/db "${cable/lone/hv1}" 'db.state == running'
gives '' '{at: 5s, fault: {switch: front, crash: true, for: 3s}}' 'db.state == running'
stall='{at: 5s, fault: {disk: lone/disk1, stuck: true, for: 9s}}'
gives '' "$stall" 'app.state == running' "${ledger[@]}"
gives '' "${stall/stuck: true/latency: 2s}" 'app.state == running' "${ledger[@]}"
gives unexposed/fault1 "$blink" 'db.away < 30s'
gives disk-stall/app "$stall" 'app.state == running' "${replica[@]}"

# ---- lacks that no request or ping has noticed ----
idle=(--set 'sans={array: {portals: [front], disks: [4GiB], luns: {vms: 1GiB}}}' --set 'vms.db.disks=[{size: 16MiB, place: array/vms}]'
    --set 'vms.db.nics=[lan]' --set 'clients.desk.nics=[lan]')
gives offline-storage/db "${cable/lone/hv1}" 'db.state == running' "${idle[@]}"
gives '' '{at: 5s, fault: {machine: array, freeze: true, for: 3s}}' 'db.state == running, array.state == running' "${idle[@]}"
short='vms.app={node: lone, memory: 16MiB, guest: {demand: DEMAND}}'
gives starved/app '' 'app.state == running' --set "${short/DEMAND/64MiB}"
gives '' '' 'app.memory.short-for > 1s' --set "${short/DEMAND/64MiB}"
gives '' '' 'app.state == running' --set "${short/DEMAND/8MiB}"

# A short lack of CPU time is not averaged over the run, and a restart does not erase it.
busy=(--set 'vms.db.guest={load: 90%}' --set 'vms.app={node: lone, memory: 1MiB, guest: {load: 90%}}')
slow='{at: 1s, fault: {machine: hv1, slow: 90%, for: 3s}}'
gives starved/db "$slow" 'db.state == running' "${busy[@]}"
has out 'db lost 2\.[0-9]+ s of [23]\.[0-9]+ s to a shortage'
gives starved/db "$slow, $crash" 'db.away < 1min' "${busy[@]}"
gives untested-limit/db "$slow, $crash" 'db.away < 1min, db.stolen-time < 1s' "${busy[@]}"
gives '' "$slow" 'db.stolen-time < 5s' "${busy[@]}"
gives '' "${slow/90/30}" 'db.state == running' "${busy[@]}"
gives '' "${slow/hv1/lone}" 'app.state == running' "${busy[@]}"
gives '' "${slow/hv1, slow/db, steal}" 'db.state == running' "${busy[@]}"
gives starved/db '{at: 35s, fault: {machine: db, steal: 90%}}' 'db.state == running' "${busy[@]}"
gives starved '{at: 3s, power: {machine: big, do: power-off}}' 'big.state == powered-down' "${busy[@]}" \
    --set nodes.lone.cores=1 --set 'vms.big={node: lone, memory: 1MiB, vcpus: 4, guest: {load: 100%}}'
# A wait for CPU time that a frozen host prolongs is only an outage.
gives outage/db "${slow/90/45}, {at: 2.005s, every: 1504ms, times: 2, fault: {machine: hv1, freeze: true, for: 1.5s}}" 'db.state == running' "${busy[@]}"

# What a VM lacked still counts after its guest is gone.
paging=(--set 'vms.db.memory=16MiB' --set 'vms.db.guest={demand: 64MiB}')
off='{at: 5s, power: {machine: db, do: power-off}}'
gives starved/db "$off" 'db.state != running' "${paging[@]}"
for how in crash freeze; do
    gives starved/db "{at: 20s, fault: {machine: hv1, $how: true}}" 'db.away < 1min' "${paging[@]}" --set 'end={when: db.restarts > 0, at-most: 10min}'
    expect_said 's of work to paging'
done
gives '' "$crash" 'db.away < 1min' "${paging[@]}" --set vms.db.guest.demand=16388KiB
hot=(--set 'networks={lan: 10Mbit/s, front: 10Mbit/s}' --set vms.db.memory=4MiB --set 'vms.db.guest={writers: [{pages: 4MiB, touch: 9000/s}]}')
leaves='{at: 1s, live-migrate: {vm: db, to: hv2}, outcome: any}'
gives 'disturbed-order/live-migrate1, starved/db' "$leaves, ${crash/5s/20s}" 'db.away < 1min' "${hot[@]}" --set 'policy={like: qemu, throttle-first: 70%, throttle-step: 1%}'
gives starved/db "$leaves, {at: 20s, fault: {machine: hv2, crash: true}}" 'db.away < 1min' "${hot[@]}" --set 'policy={rounds: 1, when-not-converging: post-copy}'

# A limit on `away` is judged without a cluster too.
cat >alone.yaml <<'END'
nodes: {hv1: {memory: 1GiB}}
vms: {db: {node: hv1, memory: 1MiB}}
timeline: [{at: 1s, fault: {machine: hv1, freeze: true, for: 2s}}]
end: {at: 5s}
END
expect_exit 0 "$orrery" run alone.yaml --strict --set 'expect=[db.away < 3s, db.restarts == 0]'
expect_exit 1 "$orrery" run alone.yaml --set 'expect=[db.away < 1s]'
expect_exit 4 "$orrery" run alone.yaml --set 'expect=[db.away < 1min]' --set "timeline=[${crash/5s/1s}]"
has out 'starts-with-node'

post_copy=(--set 'policy={rounds: 1, when-not-converging: post-copy, recovery-limit: 30s}' --set networks.lan=100Mbit/s
    --set 'vms.app={node: lone, memory: 4MiB, guest: {writers: [{pages: 4MiB, touch: 3000/s}]}}' --set 'nodes.lone.tcp={send-buffer: 128KiB}')
broken='{at: 1s, live-migrate: {vm: app, to: lone2}, as: move}, {when: move.step == post-copy, delay: 50ms, fault: {link: lone2/lan, down: true, for: 5s}}'
post_copy+=(--set 'nodes.lone2={memory: 1GiB, nics: [lan]}')
gives outage/app "$broken" 'move.outcome == succeeded' "${post_copy[@]}"
gives '' "$broken" 'move.downtime < 20s' "${post_copy[@]}"

# No host boots to start a VM that was lost in post-copy, so the checkup does.
for ending in 'machine: lone, crash: true, for: 1s' 'link: lone2/lan, down: true, for: 50s'; do
    for starts in true false; do
        expect_exit 0 "$orrery" run world.yaml "${post_copy[@]}" --set vms.app.starts-with-node=$starts --set end.at=10min \
            --set "timeline=[${broken/link: lone2\/lan, down: true, for: 5s/$ending}, {at: 90s, checkup: {}}]" \
            --set 'expect=[move.outcome == failed, app.state == running]'
    done
done

# ---- limits on what had no chance to happen ----
for limit in 'app.replica.age.max < 2min' 'app.replica.missed == 0' 'each(ap*.replica.sent < 1GiB)'; do
    gives untested-limit/app '' "$limit" "${replica[@]}" --set vms.app.replica.every=5min
    gives '' '' "$limit" "${replica[@]}"
done
gives '' '' 'app.replica.missed == 0, app.replica.cycles == 0' "${replica[@]}" --set vms.app.replica.every=5min
gives untested-limit/app '' 'app.replica.lost-records == 0' "${replica[@]}"
gives untested-limit/over "$planned" 'over.lost-records == 0' "${replica[@]}" --set 'vms.app.guest.ledgers=[]'
gives untested-limit/app '{at: 5s, snapshot: app}' 'app.snapshots.merge-time < 9s' "${ledger[@]}"
gives '' '{at: 5s, snapshot: app}' 'app.snapshots.merged == 0B' "${ledger[@]}"
gives '' "$deletion" 'app.snapshots.merge-time < 9s' "${ledger[@]}"
gives untested-limit/empty '{at: 5s, drain: hv3, as: empty}' 'empty.duration < 1min'
move='{at: 9s, live-migrate: {vm: db, to: hv2}, as: move}'
before='{at: 1s, ping: {from: desk, to: db, every: 1s, count: 2}, as: before}'
gives untested-limit/before "$before, $move" 'before.lost == 0'
gives '' "$before, $move, {at: 8s, ping: {from: desk, to: db, every: 1s}}" 'before.lost == 0'
gives idle-fault/blip '{at: 9s, fault: {link: lone/lan, down: true, for: 500ms}, as: blip}' prod.quorum --set 'vms.app={node: lone, memory: 1MiB, nics: [lan]}'

# ---- damage at which nothing looked ----
gives untested-limit/probe "$crash, {at: 1s, ping: {from: desk, to: db, every: 20s}, as: probe}" 'probe.lost == 0, db.restarts == 1'
gives untested-limit/probe "${blink/lone/db}, {at: 1s, request: {from: desk, to: db, every: 20s}, as: probe}" 'probe.latency.max < 1s'
gives untested-limit/old1 "$blink" 'old1.paused-for < 1s'

# ---- limits that rest on an omission, or on luck ----
# Checks that a limit has this caveat, and that it does fail once the omission is made up for.
optimistic() { # CAVEAT TIMELINE EXPECTATIONS SETTING OPTION...
    gives "$1" "$2" "$3" "${@:5}"
    expect_exit 1 "$orrery" run world.yaml --set "timeline=[$2]" --set "expect=[$3]" "${@:5}" --set "$4"
}
no_boot=(--set 'vms.db.failover={}' --set end.at=2min)
boot=vms.db.failover.boot-time=1min
for limit in 'db.away < 30s' 'max(vms/*.longest-pause) < 30s' "$back"; do
    optimistic missing-input/db/boot-time "$crash" "$limit" "$boot" "${no_boot[@]}"
done
gives '' "$crash" 'db.away < 2min' "${no_boot[@]}"
gives '' "$move" 'db.away < 1s' "${no_boot[@]}"
optimistic missing-input/db/boot-time "$crash, {at: 1s, ping: {from: desk, to: db, every: 1s}, as: probe}" 'probe.lost < 30' "$boot" "${no_boot[@]}"
optimistic missing-input/db/boot-time '{at: 5s, restart: {vm: db}, as: again}' 'again.duration < 30s' "$boot" "${no_boot[@]}"
optimistic missing-input/db/boot-time '{at: 5s, drain: hv1, as: out}' 'out.longest-pause < 5s, db.restarts == 1' "$boot" "${no_boot[@]}" \
    --set clusters.prod.version=proxmox --set vms.db.migration=restart
optimistic missing-input/window-start '{at: 5s, drain: hv1, as: out}' 'out.duration < 1min' "window-start='22:00'" --set end.at=3min \
    --set clusters.prod.version=proxmox --set "clusters.prod.backup-jobs=[{schedule: '22:00', vms: [db], time-per-vm: 2min}]"
rescue='{at: 35s, fault: {machine: lone, crash: true}}, {at: 60s, fail-over: {vm: app, how: unplanned}, as: over}'
rescued='app.away < 1min, each(old*.state == lost)'
for limit in 'over.lost < 15s' 'over.lost-records < 50'; do
    optimistic optimistic-limit/over "$rescue" "$limit, $rescued" timeline.0.at=59s "${replica[@]}" --set end.at=2min
done
gives '' "$rescue" "over.lost < 30s, $rescued" "${replica[@]}" --set end.at=2min
optimistic optimistic-limit/app '' 'app.replica.age < 15s' end.at=59s "${replica[@]}"

# The other commands tell of a missing boot too.
cat >hasty.yaml <<END
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {prod: {nodes: hv*, version: none}}
vms: {db: {cluster: prod, node: hv1, memory: 1MiB}}
timeline: [$crash]
expect: [db.away < 50s]
end: {at: 1min}
END
{ sed "s/^timeline.*/timeline: [$move]/" hasty.yaml && echo 'sweep: {at: each move.step, fault: {machine: hv1, crash: true}}'; } >hasty-sweep.yaml
for use in test:hasty run:hasty-sweep test:hasty-sweep; do
    expect_exit 4 "$orrery" "${use%:*}" "${use#*:}.yaml" --strict --json hasty.json
    expect_said boot-time
    has hasty.json '"name": "missing-input/db/boot-time"'
    sed 's/1MiB/&, failover: {boot-time: 1s}/' "${use#*:}.yaml" >stated.yaml
    expect_exit 0 "$orrery" "${use%:*}" stated.yaml --strict
done
expect_exit 0 "$orrery" validate hasty.yaml --only failures
expect_said 'plus the boot of a VM without a `boot-time`'
expect_exit 0 "$orrery" validate hasty.yaml --only failures --set 'vms.db.failover={boot-time: 1s}'
! grep -q boot-time out || fail 'validate misses a boot that the file states'

# ---- a move back that comes too early ----
for first in "$move" '{at: 9s, drain: hv1}'; do
    expect_exit 4 "$orrery" run world.yaml --set networks.lan=10Mbit/s --set networks.front=10Mbit/s --set "timeline=[$first, {at: 9.5s, live-migrate: {vm: db, to: hv1}}]"
    expect_said 'its move to hv2 was still under way'
done

# ---- a move that a rule undoes ----
rule=(--set clusters.prod.version=proxmox --set 'clusters.prod.ha={rules: [{resources: db, nodes: {hv1: 2, hv2: 1}}]}')
gives undone-move/db "$move" 'move.outcome == succeeded' "${rule[@]}"
gives '' "$move" 'db.node == hv1' "${rule[@]}"
gives early-end "$move" 'db.node == hv2' "${rule[@]}" --set 'end={when: move.end}'

# ---- a known difference counts only near a limit ----
proxmox=(--set clusters.prod.version=proxmox --set end.at=5min)
gives difference/ha-timers "$crash" 'db.away < 200s' "${proxmox[@]}"
gives difference/ha-timers "$crash" 'db.longest-pause < 200s' "${proxmox[@]}"
gives '' "$crash" 'db.away < 4min' "${proxmox[@]}" # No other master could make this wait longer.
gives difference/ha-timers "${crash/hv1/hv2}" 'db.away < 3min' "${proxmox[@]}" --set vms.db.node=hv2

# ---- the keys ----
echo "{extends: world.yaml, timeline: [$loss], accept: [still-down/*1]}" >it.yaml
echo '{extends: it.yaml, strict: true, accept: [still-down/old2]}' >accepts.yaml
expect_exit 0 "$orrery" run accepts.yaml
expect_exit 1 "$orrery" run it.yaml --strict --set 'expect=[db.state == paused]'
echo '{extends: world.yaml, accept: [outages/db]}' >wrong.yaml
expect_exit 2 "$orrery" check wrong.yaml
has out "^wrong.yaml:1:32: .*did you mean 'outage'"

# ---- every output ----
clause='old2 was still down at the end'
expect_exit 0 "$orrery" run it.yaml --json run.json --html run.html --record run.orr
has out '^PASS  although old1 and old2 have been down since [0-9.]* s because lone lost$'
has run.json "\"text\": \"$clause"
has run.html "class=\"caveats\".*$clause"
expect_exit 4 "$orrery" run run.orr --strict
has out "hash $(sed -n 's/.*"run_hash": "\(.*\)".*/\1/p' run.json)"
expect_exit 0 "$orrery" explain run.orr
has out "^Caveat: $clause"
expect_exit 0 "$orrery" export run.orr --what judged.run --jsonl headline.jsonl
has headline.jsonl "PASS: .*; caveat: $clause"

expect_exit 0 "$orrery" test it.yaml --seeds 1..2 --junit test.xml --json test.json
has out 'passed, 0 failed.* with caveats'
for output in out test.xml test.json; do has "$output" "$clause"; done
expect_exit 0 "$orrery" test it.yaml --tap
has out "^# .*$clause"

"$orrery" session it.yaml --junit session.xml <<<'{"jsonrpc": "2.0", "id": 1, "method": "run", "params": {"for": "20s"}}' >out 2>err
has session.xml "$clause"

echo '{extends: it.yaml, vary: {draw: [1, 2]}, seed: $draw}' >cells.yaml
cat >sweep.yaml <<'END'
extends: world.yaml
timeline: [{at: 1s, live-migrate: {vm: old1, to: hv2}, as: move}]
sweep: {at: each move.step, fault: {machine: lone, crash: true}}
accept: [still-down/old1]
END
for file in cells.yaml sweep.yaml; do
    for command in run test; do
        expect_exit 0 "$orrery" "$command" "$file" --json many.json
        has out "$clause"
        has many.json '"name": "outage/old2"'
        expect_exit 4 "$orrery" "$command" "$file" --strict
    done
done
expect_exit 0 "$orrery" run sweep.yaml --strict --set 'accept=[still-down]'
expect_exit 0 "$orrery" run sweep.yaml --set 'sweep.fault={link: hv1/front, down: true}'
has out 'db could not be reached'
expect_exit 0 "$orrery" run sweep.yaml --strict --set 'sweep.fault={link: hv1/front, down: true, for: 3s}'
sed 's|machine: lone, crash: true|link: desk/front, loss: 100%|' sweep.yaml >idle.yaml
for command in run test; do
    expect_exit 4 "$orrery" "$command" idle.yaml --strict
    has out 'affected nothing at any point'
done

echo "{extends: world.yaml, timeline: [$crash], vary: {v: [2019, 2012]}, clusters: {prod: {version: \$v}}, report: [db.away], best: min db.restarts}" >best.yaml
expect_exit 4 "$orrery" run best.yaml
has out '^best +2012'
has out '2019 .* \(open\)'
echo "{extends: world.yaml, timeline: [$move], vary: {v: [none, live]}, vms: {db: {migration: \$v}}, best: min db.away}" >best.yaml
expect_exit 4 "$orrery" run best.yaml
has out '^best +live'
echo '{extends: world.yaml, vary: {v: [5min, 30s]}, best: min app.replica.sent}' >best.yaml
expect_exit 0 "$orrery" run best.yaml "${replica[@]}" --set 'vms.app.replica.every=$v'
has out '^best +30s'
echo "{extends: world.yaml, timeline: [$rescue], vary: {v: [15min, 5min]}, best: min app.replica.lost}" >best.yaml
expect_exit 0 "$orrery" run best.yaml "${replica[@]}" --set 'vms.app.replica.every=$v' \
    --set timeline.0.at=910s --set timeline.1.at=920s --set end.at=17min
has out '^best +5min .*at worst'
echo "{extends: world.yaml, timeline: [$loss], vary: {v: [lone, hv3]}, best: min db.away}" >best.yaml
expect_exit 0 "$orrery" run best.yaml --set 'timeline.0.fault.machine=$v'
has out '^best +hv3'

# The default end waits for the boot of a VM outside a cluster.
cat >boots.yaml <<'END'
nodes: {lone: {memory: 1GiB}}
vms: {app: {node: lone, memory: 1MiB, starts-with-node: true, failover: {boot-time: 20s}}}
timeline: [{at: 5s, fault: {machine: lone, crash: true, for: 1s}}]
expect: [app.state == running]
END
expect_exit 0 "$orrery" run boots.yaml --strict
expect_exit 0 "$orrery" test it.yaml --shard 2/2
has out 'shard 2/2 has nothing to run'
echo '{extends: world.yaml, assumptions: {ram: {guess: memory, cases: [{of: bd}, {of: db, key: memroy, value: 1MiB}]}}}' >typo.yaml
expect_exit 0 "$orrery" check typo.yaml
has out "warning: .*'bd'"
has out "warning: .*'memroy'"

# ---- what a new user starts from ----
expect_exit 0 "$orrery" test --strict "$root"/scenarios/{live-migration,templates/{ci,cluster,fuzz,host-fails,teaching}}.yaml
