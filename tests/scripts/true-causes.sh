#!/usr/bin/env bash
# Tests that harm has its true cause, in random pairs of faults (docs/internals/causes.md), and that an order excuses an outage
# only while it goes as planned. FIRST and RUNS set the first seed and the number of pairs.
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'

count=9
is_full_size && count=1000
"$PYTHON" -B tests/lib/tools/true_causes.py "$orrery" "$scratch" "${FIRST:-1}" "${RUNS:-$count}" >"$scratch/out" ||
    fail "a cause is wrong or missing: $(cat "$scratch/out")"
# These seeds have shown faults: a lost SMB handle, a new epoch of Ceph, a cause that ends before a watchdog fires, and twice a
# fault that ends before the other one of its instant pauses a VM. Then a silent coordinator, a slight fault that outlasts the true
# one, a volume that fails unseen, and a mount that hangs after another fault has ended.
for seed in 32 35 49 93 99 207 215 249 453; do
    "$PYTHON" -B tests/lib/tools/true_causes.py "$orrery" "$scratch" "$seed" 1 >"$scratch/out" ||
        fail "a cause is wrong or missing: $(cat "$scratch/out")"
done

cd "$scratch" || exit 1
ask() { # FILE TIMELINE OPTION...
    "$orrery" run "$1" --set "timeline=[$2]" "${@:3}" 2>&1 | tr -s ' \n' ' ' >out
}
says() { grep -qE -- "$1" out || fail "does not say '$1' but: $(head -c 700 out)"; }
denies() { ! grep -qE -- "$1" out || fail "says '$1' in: $(head -c 700 out)"; }

# ---- a slight fault takes no blame ----
cat >paths.yaml <<'END'
networks: {lan: 10Gbit/s, st1: 10Gbit/s, st2: 10Gbit/s}
sans: {array: {portals: [st1, st2], controllers: 2, disks: [1TiB], luns: {vms: 500GiB}}}
nodes: {hv1..hv3: {memory: 8GiB, nics: [lan, st1, st2]}}
clusters:
  prod: {nodes: hv*, version: 2019, networks: {st1: none, st2: none}, volumes: {V1: {lun: array/vms, coordinator: hv1}}}
vms:
  db: {cluster: prod, node: hv2, memory: 64MiB, disks: [{size: 2GiB, place: prod/V1}], guest: {ledgers: [{every: 1s}]}}
end: {at: 90s}
END
ask paths.yaml '{at: 20s, fault: {machine: array, crash: true, for: 20s}}, {at: 20s, fault: {machine: hv2, slow: 1%}}'
says 'db had no disk for [^;]* because array lost power'
ask paths.yaml '{at: 20s, fault: {link: hv2/st1, down: true}}, {at: 15s, fault: {link: hv2/st2, delay: 10us}}'
says 'db had no disk for [^;]* because hv2/st1 was down'

# ---- a frozen array holds requests, also those that it answers before any path is given up ----
ask paths.yaml '{at: 20s, fault: {machine: array, freeze: true, for: 3s}}' --set end.at=30s
says 'db had no disk for [^;]* because array froze'

# ---- the fault whose end thaws a VM is the second cause ----
ask paths.yaml '{at: 5s, fault: {machine: hv2, freeze: true, for: 2s}, as: first}, {at: 6s, fault: {machine: db, freeze: true, for: 2s}, as: second}' \
    --set end.at=10s --json run.json
jq -e '[.lacks[] | select(.lack == "running") | .cause.item, .prolonged_by.item] == ["first", "second"]' run.json >/dev/null ||
    fail "the later freeze is not the second cause: $(head -c 700 out)"

# ---- the disk witness has the last vote ----
cat >witness.yaml <<'END'
networks: {lan: 1Gbit/s, st: 1Gbit/s}
sans: {array: {portals: [st], disks: [1GiB], luns: {vote: 512MiB}}}
nodes: {hv1..hv2: {memory: 1GiB, nics: [lan, st]}}
clusters: {prod: {nodes: hv*, quorum: static, networks: {st: none}, witness: array/vote}}
vms: {db: {cluster: prod, node: hv1, memory: 1MiB}}
end: {at: 90s}
END
for fault in 'machine: array, crash: true' 'disk: array/disk1, stuck: true'; do
    ask witness.yaml "{at: 10s, fault: {machine: hv2, crash: true}}, {at: 40s, fault: {$fault}, as: vote}" --json run.json
    jq -e '[.lacks[] | select(.lack == "running") | .cause.item] == ["vote"]' run.json >/dev/null ||
        fail "the witness is not the cause with '$fault': $(head -c 700 out)"
done

# ---- orders that go wrong ----
cat >orders.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes:
  hv1: {memory: 8GiB, nics: [lan], disks: [100GiB]}
  vault: {memory: 1GiB, nics: [lan], disks: [1TiB]}
vms:
  db: {node: hv1, memory: 64MiB, starts-with-node: true, disks: [{size: 2GiB, used: 50MiB, as: vhdx}],
       guest: {ledgers: [{every: 1s, start: 1GiB}]}}
end: {at: 3min}
END
restore='{at: 20s, backup: {vms: [db], to: vault}, as: night}, {at: 60s, restore: {vm: db, from: night, rate: 100Mbit/s}, as: back}'
ask orders.yaml "$restore, {at: 62s, fault: {machine: vault, crash: true}}" --set 'expect=[db.ledger.missing == 0]'
says 'db (has been|was still) down [^;]*restore[^;]*failed' && denies '^PASS|were restored'
ask orders.yaml "$restore" --set 'expect=[db.ledger.damaged == 0]'
denies 'restore[^;]*failed'
ask orders.yaml '{at: 10s, snapshot: db, as: snap}, {at: 40s, apply-snapshot: {vm: db, name: snap}},
    {at: 40.01s, fault: {machine: hv1, crash: true, for: 1min}}'
says 'db was down for [^;]*hv1 lost power'
ask orders.yaml '{at: 10s, shut-down: {machine: hv1, for: 1min}}'
says 'db was down [^;]* because hv1 was shut down' && denies 'lost power'

# ---- a patch's wait has the reason that took the time ----
cat >night.yaml <<'END'
networks: {lan: 1Gbit/s, ceph: 10Gbit/s}
nodes: {pve1..pve4: {memory: 8GiB, nics: [lan, ceph], disks: [{size: 1TiB, model: nvme}]}}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    networks: {ceph: none}
    pool: {disks: pve*/disk*, ceph: {network: ceph, monitors: [pve1, pve2, pve3]}}
    volumes: {rbd: {size: 500GiB, mirror: 3, min-size: 2}}
vms:
  db: {cluster: lab, node: pve2, memory: 16MiB, disks: [{size: 2GiB, place: lab/rbd}], guest: {ledgers: [{every: 1s}]}}
end: {at: 8min}
END
ask night.yaml '{at: 30s, fault: {machine: pve1, crash: true, for: 2min}}, {at: 60s, patch: {cluster: lab, reboot: 20s}}'
says 'waited [^;]* for pve1[^;]*(down|absent|away)'

# ---- a volume that goes offline only by two losses tells both, and one that has passed takes no blame ----
second='{at: 40s, fault: {machine: pve3, crash: true, for: 30s}}'
pool=(--set end.at=80s --set vms.db.node=pve4)
ask night.yaml "{at: 10s, fault: {disk: pve2/disk1, dead: true}}, $second" "${pool[@]}"
says 'db had no disk for [^;]* because pve3 lost power, and earlier pve2/disk1 was dead'
ask night.yaml "{at: 10s, shut-down: {machine: pve2}}, $second" "${pool[@]}"
says 'db had no disk for [^;]* because pve3 lost power, after the shutdown of pve2'
ask night.yaml '{at: 10s, fault: {disk: pve4/disk1, dead: true}}, {at: 40s, fault: {link: pve2/ceph, down: true}},
    {at: 50s, fault: {machine: [pve1, pve3], crash: true}}' "${pool[@]}" --set 'clusters.lab.volumes.rbd.min-size=1'
denies 'and earlier pve4/disk1'
ask night.yaml "{at: 10s, shut-down: {machine: pve2, for: 1min}}, $second" "${pool[@]}"
says 'db had no disk for [^;]* because pve3 lost power, during the reboot of pve2'

# ---- a volume that ends below `min-size` says whether its data still has a copy ----
pool+=(--set clusters.lab.volumes.rbd.mirror=2 --set end.at=30s)
ask night.yaml '{at: 10s, fault: {disk: pve1/disk1, dead: true}}' "${pool[@]}"
says '^UNKNOWN .*may yet have recovered.*all data still has a copy'
ask night.yaml '{at: 10s, fault: {disk: pve1/disk1, dead: true}}, {at: 15s, fault: {disk: [pve2/disk1, pve3/disk1], dead: true}}' "${pool[@]}"
says '^FAIL .*all copies of some data are on drives that have failed' && says 'because pve1/disk1 was dead, and then pve2/disk1 and pve3/disk1 were dead'
# The default end awaits the recovery.
grep -v '^end:' night.yaml >open.yaml
ask open.yaml '{at: 10s, fault: {disk: pve1/disk1, dead: true}}' --set clusters.lab.volumes.rbd.mirror=2 --set clusters.lab.pool.retire-after=90s
says '^PASS although db had no disk'

# ---- a stall that begins with the loss of a coordinator names the fault that prolongs it ----
ask paths.yaml '{at: 10s, fault: {machine: hv1, crash: true}}, {at: 20s, fault: {machine: array, crash: true}}' --set end.at=50s
says 'db had no disk for [^;]* because hv1 lost power, and then array lost power'

# ---- a quorum that two faults have taken names both, and a witness is missed only once there is a leader ----
ask witness.yaml '{at: 10s, fault: {machine: share, crash: true}}, {at: 12s, fault: {machine: hv1, crash: true, for: 30s}}' \
    --set 'clients={share: {nics: [lan]}}' --set clusters.prod.witness=share --verbose
says 'prod had no quorum [^;]*, because share lost power, and because hv1 lost power'
says 'because hv1 lost power \(prod had no quorum for [^;]* of that time\)'
says 'prod noticed at [^;]* that it could not reach its witness share'
# What is down at the start has not failed in the run.
ask witness.yaml '{at: 12s, fault: {machine: hv1, crash: true, for: 30s}}' --verbose \
    --set 'nodes={hv1: {memory: 1GiB, nics: [lan, st]}, hv2: {memory: 1GiB, nics: [lan, st], state: down}}'
denies 'hv2 lost power' && says 'because hv2 was already down, and because hv1 lost power'

# ---- a loss of writes says what had held the replica back ----
cat >replica.yaml <<'END'
networks: {wan: 100Mbit/s}
nodes: {a: {memory: 1GiB, nics: [wan], disks: [10GiB]}, b: {memory: 1GiB, nics: [wan], disks: [10GiB]}}
vms:
  db: {node: a, memory: 1MiB, disks: [64MiB], guest: {ledgers: [{every: 2s}]}, replica: {to: b, every: 30s, first-copy: done}}
end: {at: 3min}
END
disaster='{at: 140s, fault: {machine: a, crash: true}}, {at: 150s, fail-over: {vm: db, to: replica, how: unplanned}}'
ask replica.yaml "{at: 40s, fault: {between: a, and: b, partition: true}}, $disaster"
says 'the replica had fallen behind because a and b could not reach each other'
ask replica.yaml "{at: 35s, replicate: {vm: db, do: pause}}, {at: 50s, fault: {link: b/wan, down: true, for: 3s}}, $disaster"
says 'the replica had fallen behind because replication was paused'
ask replica.yaml "{at: 40s, fault: {between: a, and: b, partition: true, for: 35s}}, $disaster"
says 'lost the last' && denies 'fallen behind'
ask replica.yaml "{at: 40s, fault: {disk: b/disk1, dead: true}}, $disaster"
says 'because a lost power, when the replica of db was already critical \(b refuses'
