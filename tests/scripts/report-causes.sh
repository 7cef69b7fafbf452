#!/usr/bin/env bash
# Tests that a report tells harm in its order, and names a cause only if the run had it.
# shellcheck disable=SC2016 # backquotes are the report's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

ask() { # COMMAND FILE TIMELINE OPTION...
    "$orrery" "$1" "$2" --set "timeline=[$3]" "${@:4}" 2>&1 | tr -s ' \n' ' ' >out
}
explain() { # FILE TIMELINE
    "$orrery" run "$1" --set "timeline=[$2]" --quiet --record run.orr >/dev/null
    "$orrery" explain run.orr | tr -s ' \n' ' ' >out
}
says() { grep -qE -- "$1" out || fail "does not say '$1' but: $(head -c 700 out)"; }
denies() { ! grep -qE -- "$1" out || fail "says '$1' in: $(head -c 700 out)"; }
headline_is() { # PATTERN
    sed -n 's/&#160;/ /g; s/.*<p class="lead">\(.*\)<\/p>.*/\1/p' page.html >out
    says "^$1\$"
}

# ---- the order ----
"$orrery" run "$root/tests/report/many-harms.yaml" --html page.html | tr -s ' \n' ' ' >out
says '^FAIL expected `web7.away < 1s`, but it was [0-9.]+ s [0-9]+ VMs were down [^;]* because hv3 lost power'
says 'lost the last .* scan (was still down|has been down) .* had no disk for .* model '
says 'scan has been down since [0-9.]+ s because lone lost power'
says 'failed disk requests'
says 'hv2 lost power at 40 s'
says 'ends critical: '
headline_is '[0-9]+ VMs were down for up to [0-9.]+ s\.'
"$orrery" run "$root/tests/report/many-harms.yaml" --verbose | tr -s ' \n' ' ' >out
says 'from 40 s because hv2 lost power'
"$orrery" run "$root/tests/report/many-harms.yaml" --set 'expect=[]' --html page.html | tr -s ' \n' ' ' >out
says '^PASS although mail1 failed over .* lost the last .* mail2..mail4 lost data too, but no more scan (was still down|has been down)'
headline_is '4 VMs lost up to [0-9.]+ s of writes\.'
"$orrery" run "$root/tests/report/many-harms.yaml" --set 'expect=[db2.replica.health == normal]' | tr -s ' \n' ' ' >out
says '^FAIL expected [^;]* critical the replica of db[^;]*; it ends critical: '

# Without expectations, a VM that stays down comes before an order that went well.
cat >lone.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
vms: {db: {node: hv1, memory: 1MiB}, web: {node: hv2, memory: 1MiB}, spare: {node: hv3, memory: 1MiB, running: false}}
end: {at: 10s}
END
ask run lone.yaml '{at: 1s, live-migrate: {vm: web, to: hv3}}, {at: 5s, fault: {machine: hv1, crash: true}}'
says '^PASS although db has been down since 5.000 s because hv1 lost power .*web moved'
ask run lone.yaml '{at: 1s, drain: hv3}'
says 'hv3 had no running VM to drain'

# The headline of a failed run does not tell of a success.
ask run lone.yaml '{at: 1s, drain: hv1, as: empty}' --set 'expect=[db.downtime < 1us]' --html page.html
headline_is 'db had the longest downtime, [0-9.]+ [mu]s\.'
ask run lone.yaml '{at: 1s, drain: hv1, as: empty}' --set 'expect=[empty.moved == 2]' --html page.html
headline_is 'An expectation was not met\.'

# ---- a client that is cut off ----
cat >desk.yaml <<'END'
networks: {lan: {rate: 1Gbit/s, switches: 2, team: 2}}
nodes: {hv1..hv2: {memory: 1GiB, nics: [lan]}}
clients: {desk: {nics: [lan]}}
vms: {db: {node: hv1, memory: 1MiB, nics: [lan]}}
end: {at: 20s}
expect: [use.longest-gap < 1s]
END
for traffic in ping request; do
    use="{at: 0s, $traffic: {from: desk, to: db, every: 100ms}, as: use}"
    ask run desk.yaml "$use, {at: 5s, fault: {switch: lan/1, crash: true, for: 5s}}"
    says 'desk itself was cut off: its only link, desk/lan, is on the switch lan/1'
    explain desk.yaml "$use, {at: 5s, fault: {switch: lan/1, crash: true, for: 5s}}"
    says 'desk itself was cut off for 5.00 s' && says 'hv1/lan is no longer used' && denies 'lan[<>]'
    ask run desk.yaml "$use, {at: 5s, fault: {link: desk/lan, down: true}}"
    says 'desk itself was cut off: its link desk/lan was down'
    ask run desk.yaml "$use, {at: 5s, fault: {switch: lan/2, crash: true}}, {at: 5s, fault: {machine: db, freeze: true, for: 5s}}"
    says '^FAIL' && denies 'cut off'
    explain desk.yaml "$use, {at: 2s, fault: {link: desk/lan, down: true, for: 200ms}}, {at: 5s, fault: {machine: db, freeze: true, for: 5s}}"
    says '^FAIL' && denies 'cut off'
done

# ---- what a disk waited for ----
cat >volume.yaml <<'END'
networks: {lan: 1Gbit/s, a: 1Gbit/s, b: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan, a, b]}}
sans: {array: {portals: [a, b], disks: [1TiB], luns: {vms: 500GiB}}}
clusters: {hq: {nodes: hv*, version: 2025, volumes: {V: {lun: array/vms, coordinator: hv2}}}}
vms: {db: {cluster: hq, node: hv1, memory: 16MiB, disks: [{size: 100GiB, place: hq/V, as: vhdx}], guest: {io: [{writes: 100%, rate: 50/s}]}}}
end: {at: 40s}
expect: [db.io.latency.max < 1s]
END
ask run volume.yaml '{at: 10s, fault: {machine: hv2, crash: true}}, {at: 15s, live-migrate: {vm: db, to: hv3}}'
says 'hq/V had lost its coordinator hv2' && says 'while hq/V had no coordinator .the last was hv2'
denies 'path|would lift'
explain volume.yaml '{at: 10s, fault: {machine: hv2, crash: true}}'
denies 'path'
ask run volume.yaml '{at: 8s, live-migrate: {vm: db, to: hv3}}, {at: 10s, fault: {switch: a, crash: true}}'
says 'set sans.array.path-timeout below 5s' && denies 'coordinator'
ask run volume.yaml '{at: 8s, live-migrate: {vm: db, to: hv3}}, {at: 10s, fault: {machine: array, freeze: true, for: 15s}}'
says 'A fault had struck array' && denies 'path-timeout'
ask run volume.yaml '{at: 8s, live-migrate: {vm: db, to: hv3}}, {at: 9s, fault: {link: hv2/a, down: true}}, {at: 10s, fault: {disk: array/disk1, stuck: true, for: 15s}}'
says 'did not answer in time' && denies 'path'

# A wait for a dead path is the cable's, whether a new coordinator comes before its end or after it.
cable_and_crash='{at: 10s, fault: {link: hv1/a, down: true}}, {at: 10s, fault: {machine: hv2, crash: true}}'
for setting in clusters.hq.version=2025 clusters.hq.heartbeat.threshold=7; do
    ask run volume.yaml "$cable_and_crash" --set "$setting"
    says 'from 10[.0-9]* s, because hv1/a was down'
    denies 'from 10[.0-9]* s(, because hv1/a was down)?, while'
done
# If cables have cost the volume its coordinator, the last of them is the cause.
ask run volume.yaml '{at: 10s, fault: {link: hv2/*, down: true}}'
says 'because hv2/[^,]*(, hv2/[^,]*)* were down, while hq/V had no coordinator'
ask run volume.yaml '{at: 1s, fault: {link: hv2/a, down: true}}, {at: 15s, fault: {link: [hv2/b, hv2/lan], down: true}}'
says 'because hv2/lan and hv2/b were down, while hq/V had no coordinator'

# ---- time without power or quorum is no detection ----
cat >office.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan]}}
clusters: {hq: {nodes: hv*}}
vms: {db: {cluster: hq, node: hv1, memory: 1MiB}}
end: {at: 6min}
END
parts_are() { # MACHINES CONDITION
    "$orrery" run office.yaml --set "timeline=[{at: 10s, fault: {machine: $1, crash: true, for: 5min}}]" --json run.json >out
    jq -e ".outages[0].parts | $2" run.json >/dev/null || fail "without $1: $(jq -c '.outages[0].parts' run.json)"
}
for machines in 'hv*' '[hv1, hv2]'; do
    parts_are "$machines" '.detection_ns < 10e9 and .no_quorum_ns > 290e9'
    says 'downtime +no quorum +detection'
done
parts_are hv1 '.detection_ns > 4e9 and .no_quorum_ns < 1e9'

# ---- orders whose work goes on ----
cat >replica.yaml <<'END'
networks: {lan: 10Mbit/s}
nodes: {hv1..hv2: {memory: 1GiB, nics: [lan], disks: [10GiB]}}
vms:
  db:
    node: hv1
    memory: 1MiB
    disks: [{size: 64MiB, used: 32MiB}]
    guest: {io: [{writes: 100%, rate: 50/s}]}
    replica: {to: hv2, every: 5min, first-copy: done}
end: {at: 3min}
END
took_as_long_as() { # METRIC
    local told
    told=$(sed -nE 's/.* took ([0-9.]+) s, until .*/\1/p' out)
    jq -e "(.metrics[\"$1\"] / 1e9 / ${told:-1e9}) as \$ratio | \$ratio > 0.9 and \$ratio < 1.01" run.json >/dev/null ||
        fail "the order does not take as long as $1: $(head -c 500 out)"
}
away='{at: 20s, fault: {machine: hv1, crash: true, for: 10s}}, {at: 21s, fail-over: {vm: db, how: unplanned}}'
ask run replica.yaml "$away, {at: 70.55s, replicate: {vm: db, do: reverse}}" --json run.json
says 'the reverse replication of db, ordered at 70.5 s, took' && took_as_long_as db.replica.resync.duration_ns
ask run replica.yaml "$away, {at: 179s, replicate: {vm: db, do: reverse}}"
says 'ordered at 2 min 59 s, was accepted, but the run ended 1.00 s later'
ask run replica.yaml '{at: 60s, replicate: {vm: db, do: resync}}' --json run.json
took_as_long_as db.replica.resync.duration_ns
ask run replica.yaml '{at: 60s, replicate: {vm: db, do: resync}}, {at: 61s, replicate: {vm: db, do: pause}}'
says 'the resynchronisation of db, ordered at 60 s, was accepted, but broken off'
ask run replica.yaml '{at: 10s, replicate: {vm: db, do: resume}}, {at: 60s, replicate: {vm: db, do: resync}}'
denies 'resuming [^;]{0,60} until'
"$orrery" run "$root/scenarios/pools/replace-a-drive.yaml" | tr -s ' \n' ' ' >out
says 'the replacement of [^ ]+, ordered at [^,]+, took [^,]+, until all mirrors were healthy'

# A VM that has never run was not down before its failover.
sed 's/^    node: hv1$/&\n    running: false/' replica.yaml >off.yaml
ask run off.yaml '{at: 21s, fail-over: {vm: db, how: unplanned}}'
says 'db failed over'
denies 'was down for'

# A VM that arrives paused is not down because of the node that it has left.
"$orrery" run "$root/scenarios/regress/resume-misses-a-vm-in-a-hand-over.yaml" | tr -s ' \n' ' ' >out
says 'db1 [^;]*paused'
denies 'node2 lost power'

# Failovers that lose the same span of writes are joined without a claim on their other figures.
sed 's/^  db:$/  db1..db3:/; s/, used: 32MiB//' replica.yaml >three.yaml
ask run three.yaml '{at: 20s, fault: {machine: hv1, crash: true}}, {at: 21s, fail-over: {vm: db1, how: unplanned}},
  {at: 50s, fail-over: {vm: db2, how: unplanned}}, {at: 90s, fail-over: {vm: db3, how: unplanned}}'
says 'db2 and db3 lost data too, but no more'
denies 'of writes [^;]*; the same goes for'

# ---- the reason for a critical replica is one that holds at the end ----
cat >pair.yaml <<'END'
networks: {lan: 1Gbit/s, store: 1Gbit/s}
sans: {array: {portals: [store], disks: [1GiB], luns: {vms: {size: 256MiB, shared: true}}}}
nodes:
  hv1..hv2: {memory: 64MiB, nics: [lan, store]}
  far: {memory: 64MiB, nics: [lan], disks: [1GiB]}
clusters: {c: {nodes: hv*, quorum: static}}
vms:
  db: {cluster: c, node: hv1, memory: 1MiB, disks: [{size: 4MiB, place: array/vms}], replica: {to: far, every: 30s, first-copy: done}}
end: {at: 4min}
END
far_is_away='{at: 10s, fault: {machine: far, crash: true, for: 80s}}'
ask run pair.yaml '{at: 10s, fault: {machine: far, crash: true}}'
says 'ends critical: far does not answer'
ask run pair.yaml "$far_is_away, {at: 60s, fault: {machine: hv2, crash: true}}"
says 'ends critical: the sending host has no quorum'
ask run pair.yaml '{at: 10s, fault: {machine: hv*, crash: true}}'
says 'ends critical: the sending host is down'
ask run pair.yaml '{at: 10s, fault: {machine: hv1, crash: true, for: 5s}}, {at: 10s, fault: {machine: hv2, crash: true}}'
says 'ends critical: the sending host has no quorum'
ask run pair.yaml "$far_is_away, {at: 60s, fault: {machine: array, crash: true}}" --set 'end.at=8min'
says 'ends critical' && denies 'ends critical: far does not answer'

# ---- a VM that is switched on, and that its cluster cannot start ----
ask run "$root/scenarios/versions/worlds/office.yaml" '{at: 2s, power: {machine: db, do: power-on}}' --set 'end={at: 20s}' \
    --set vms.db.running=false --set vms.db.memory=512MiB --set 'vms.big1..big3={cluster: office, memory: 900MiB}'
says 'db was switched on at [^;]*; it did not start: no node is suitable'
ask run "$root/scenarios/versions/worlds/office.yaml" '{at: 2s, power: {machine: db, do: power-on}}' --set 'end={at: 20s}' \
    --set vms.db.running=false
says 'db was switched on' && denies 'did not start'

# ---- a VM that lacks a file has not reached the failover threshold ----
ask run "$root/scenarios/versions/worlds/office.yaml" '{at: 2s, power: {machine: db, do: power-off}},
    {at: 5s, delete-file: {volume: office/Volume1, path: db/disk1.vhd}}, {at: 9s, power: {machine: db, do: power-on}}' \
    --set 'end={at: 20s}' --set clusters.office.version=2022 --set 'vms.db.disks=[{size: 8MiB, place: office/Volume1, as: vhd}]'
says 'because an administrator ordered it; its disk 1 needs a file' && denies 'threshold is reached'

# ---- two faults meet, and the one that began the stall is its cause ----
cat >paths.yaml <<'END'
networks: {lan: 1Gbit/s, s1: 1Gbit/s, s2: 1Gbit/s}
sans: {array: {portals: [s1, s2], controllers: 2, disks: [1GiB], luns: {vms: 512MiB}}}
nodes: {hv1..hv3: {memory: 1GiB, nics: [lan, s1, s2]}}
clients: {desk: {nics: [lan]}}
clusters: {c: {nodes: hv*, version: 2022, volumes: {V1: {lun: array/vms, coordinator: hv2}}}}
vms:
  web: {cluster: c, node: hv3, memory: 1MiB, nics: [lan], disks: [{size: 32MiB, place: c/V1}], guest: {ledgers: [{every: 1s}]}}
end: {at: 1min}
END
causes_are() { # REASON KEY ITEMS: the items under this key of the lacks in run.json that have this reason
    "$PYTHON" -c 'import json, sys
lacks = [each for each in json.load(open("run.json"))["lacks"] if each["cause"]["reason"] == sys.argv[1]]
print(*(each.get(sys.argv[2], {}).get("item") for each in lacks))' "$1" "$2" >out
    says "^$3\$"
}
ask run paths.yaml '{at: 5s, fault: {disk: array/disk1, latency: 300ms, for: 50s}}, {at: 20s, fault: {machine: array/controller1, crash: true}}'
says 'web had no disk for [^;]* because array/controller1 lost power' && denies 'because array/disk1'
ask run paths.yaml '{at: 5s, fault: {disk: array/disk1, latency: 2s, for: 50s}}, {at: 20s, fault: {link: array/controller2/s2, down: true}}' --verbose
says 'web had no disk for [^;]* because array/disk1' && denies 'because array/controller2'
coordinator_dies='{at: 20s, fault: {machine: hv2, crash: true, for: 30s}, as: crash}'
ask run paths.yaml "$coordinator_dies" --json run.json
causes_are 'requests without an answer' cause crash
ask run paths.yaml "$coordinator_dies, {at: 25s, fault: {link: hv3/s1, down: true, for: 10s}}" --json run.json
causes_are 'requests without an answer' cause 'fault2 crash' # The first wait ends before there is a new coordinator.

# ---- a figure or a time holds for all that its sentence names ----
ask run lone.yaml '{at: 2s, fault: {machine: hv1, crash: true}}, {at: 4s, fault: {machine: hv2, crash: true}}'
says 'db and web have been down since between 2[.0]* s and 4[.0]* s because'
ask run paths.yaml '{at: 1s, ping: {from: desk, to: web, every: 2s}}, {at: 10s, fault: {link: hv3/lan, down: true, for: 8s}},
    {at: 30s, fault: {machine: array, crash: true, for: 15s}}' --set 'expect=[web.away < 1s]'
says 'desk waited 10.0 s for web while hv3 was cut off'

# ---- a VM that stays out of reach after its outage ----
cat >sites.yaml <<'END'
networks: {lan: 1Gbit/s, far: 1Gbit/s}
lines: {wan: {between: [lan, far], rate: 50Mbit/s}}
nodes:
  hv1: {memory: 1GiB, nics: [lan], disks: [1GiB]}
  dr: {memory: 1GiB, nics: [far], disks: [1GiB]}
clients: {desk: {nics: [lan]}}
vms:
  db: {node: hv1, memory: 1MiB, nics: [lan], disks: [4MiB], failover: {boot-time: 10s},
       replica: {to: dr, every: 30s, first-copy: done, nics: {lan: far}}}
end: {at: 2min}
END
ask run sites.yaml '{at: 10s, fault: {machine: hv1, crash: true}}, {at: 15s, fault: {line: wan, down: true}},
    {at: 20s, fail-over: {vm: db, to: replica, how: unplanned}}' --json run.json
says 'could not be reached for 110 s(, until the run ended| from 10 s to the end)' && denies 'reached for 110 s [^f]'
cp run.json out
says '"db could not be reached for 110 s, until the run ended"' && says '"name": "unreachable/db"'
ask run sites.yaml '{at: 10s, fail-over: {vm: db, to: replica, how: planned}}, {at: 12s, fault: {line: wan, down: true, for: 30s}, as: cut}' \
    --json run.json
causes_are 'a cut way' prolonged_by cut
