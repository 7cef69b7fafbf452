#!/usr/bin/env bash
# Tests --scale: every output says that it is scaled, figures that are not trusted are marked,
# and what cannot be scaled is refused.
. "${0%/*}/../lib/tools/script-test.sh"

data=tests/data/scale
# Some cases test that a figure is right, although the report does not trust it.
doubtful=(--set 'accept=[doubtful-estimate]')

notice='were divided by 16'
expect_exit 0 "$orrery" run $data/busy.yaml --scale 16 --json "$scratch/run.json" --html "$scratch/run.html" \
    --record "$scratch/run.orr"
expect_said "$notice"
expect_said "--seed 1 --scale 16"
for output in run.json run.html; do
    grep -q "$notice" "$scratch/$output" || fail "$output does not say that it is scaled"
done
expect_exit 0 "$orrery" run "$scratch/run.orr"
expect_said "$notice"
printf "extends: %s\nvary: {luck: [1, 2]}\nseed: \$luck\n" "$root/$data/idle.yaml" >"$scratch/cells.yaml"
expect_exit 0 "$orrery" run "$scratch/cells.yaml" --scale 16
expect_said "$notice"
expect_exit 0 "$orrery" test $data/busy.yaml --scale 16 --junit "$scratch/test.xml" --json "$scratch/test.json"
expect_said "$notice"
grep -q 'scale 16' "$scratch/test.xml" || fail "JUnit does not say that it is scaled"
grep -q "$notice" "$scratch/test.json" || fail "the JSON of a test does not say that it is scaled"
expect_exit 0 "$orrery" validate $data/failover.yaml --scale 16 --only system
expect_said "are scaled"

# Conditions and expectations use the values at full size.
expect_exit 0 "$orrery" run $data/idle.yaml --scale 16 "${doubtful[@]}" --set 'expect=[move.bytes-sent > 600MiB and move.bytes-sent < 700MiB]'

# Fifteen hosts can send to one, and the report says what their network carried at full size.
expect_exit 0 "$orrery" run $data/incast.yaml --scale 256 "${doubtful[@]}"
expect_said "shared by 15 migrations"
grep -qE '^lan +25Gbit/s +6[0-9.]+ GiB' "$scratch/out" || fail "what lan carried: $(grep '^lan ' "$scratch/out")"

# With a number the estimate decides, and the report marks what no trusted figure settles.
long=("$data/failover.yaml" --set 'timeline=[]' --set end.at=1h --set 'vms.db.guest.io=[{rate: 200/s}]')
judged() { # VERDICT WORDS EXPECTATION
    expect_exit "$1" "$orrery" run "${long[@]}" --set end.at=1min --scale 64 --set "expect=[$3]" "${@:4}" --json "$scratch/run.json"
    # shellcheck disable=SC2016
    expect_exit 0 jq -e --arg words "$2" '.decided_by == "estimate" and (.expectations[0].actual | test($words))' "$scratch/run.json"
}
judged 0 '^running$' 'db.state == running'
judged 0 '^running$' 'db.state == running or db.io.latency.p99 < 1s'
judged 4 'not trusted' 'db.io.latency.p99 < 1s'
grep -q 'no trusted figure of the estimate settles' "$scratch/run.json" || fail 'the mark gives no caveat'
judged 0 'not trusted' 'db.io.latency.p99 < 1s' --strict "${doubtful[@]}"
judged 0 '^running$' 'db.state == running' --strict
judged 1 'not trusted' 'db.io.latency.p99 > 1s'
judged 4 'never happened: not trusted' '{never: db.io.done > 12100}'
judged 4 'not trusted' 'db.state == running' --set 'timeline=[{at: 1s, prefer: {vm: db, owners: [node3]}}]' # which the evidence lacks
judged 4 'saturated' 'db.io.latency.p50 < 1s' --set sans.array.disks.0.iops=150 --set vms.db.guest.io.0.depth=32

# The forecast is for the run that was asked for.
expect_exit 0 "$orrery" run "${long[@]}" --set end.at=100h --until 1ms
! grep -q 'will take' "$scratch/out" || fail 'the forecast ignores --until'
"$orrery" run "${long[@]}" --set end.at=100h >"$scratch/forecast" 2>&1 &
await grep -qs -e '--scale auto gives' "$scratch/forecast"
kill $! && wait $!

# One request that hangs on a dead path is no stall of a guest whose others take another path.
cat >"$scratch/paths.yaml" <<END
networks: {a: 10Gbit/s, b: 10Gbit/s}
sans: {array: {portals: [a, b], disks: [1TiB], luns: {vms: 500GiB}}}
nodes: {node1: {memory: 16GiB, nics: [a, b], version: 2022}}
vms: {db: {node: node1, memory: 4GiB, disks: [{size: 100GiB, place: array/vms}], guest: {io: [{rate: 100/s, writes: 50%, depth: 8}]}}}
timeline: [{at: 5s, fault: {switch: a, crash: true}}]
end: {at: 30s}
expect: [db.io.longest-stall < 2s]
END
for scale in 1 256; do
    expect_exit 0 "$orrery" run "$scratch/paths.yaml" --scale $scale "${doubtful[@]}"
done

# A failover reports lost writes even if the scaled run has simulated none of them. The estimate judges
# the time that is lost, but only the exact run counts the data.
cat >"$scratch/loss.yaml" <<END
networks: {lan: 10Gbit/s}
nodes: {node1..node2: {memory: 16GiB, nics: [lan], disks: [1TiB]}}
vms: {db: {node: node1, memory: 4GiB, disks: [100GiB], guest: {io: [{rate: 1/s, writes: 50%}]}, replica: {to: node2, every: 5min, first-copy: done}}}
timeline: [{at: 400s, fault: {machine: node1, crash: true}}, {at: 410s, fail-over: {vm: db, how: unplanned}}]
expect: [db.replica.lost == 100s +- 5%]
END
expect_exit 0 "$orrery" run "$scratch/loss.yaml"
expect_exit 0 "$orrery" run "$scratch/loss.yaml" --scale 1024 "${doubtful[@]}" --json "$scratch/run.json"
expect_exit 0 jq -e '.metrics["db.replica.lost_ns"] | . > 95e9 and . < 105e9' "$scratch/run.json"
for loss in 'db.replica.lost-records == 0' '{never: db.replica.lost-records > 9}' 'fail-over1.lost-bytes > 1TiB'; do
    expect_exit 4 "$orrery" run "$scratch/loss.yaml" --scale 1024 "${doubtful[@]}" --set "expect=[$loss]" && expect_said 'what is lost'
done

# The wait for an order and the boot of a guest add nothing to an error bound.
margin() { # ORDERED BOOT-TIME
    "$orrery" run "$scratch/loss.yaml" --scale 64 --set "timeline.1.at=$1" --set "vms.db.failover.boot-time=$2" --json - |
        jq -e '.estimates.figures[] | select(.metric == "fail-over1.downtime_ns") | .margin / 1e8 | round'
}
short=$(margin 410s 0s) || fail 'the downtime of a failover has no error bound'
[[ $(margin 30min 5min) == "$short" ]] || fail 'waiting widens an error bound'

# The depth of a backup limits it, and the report says so.
slow=("$data/failover.yaml" --scale 16 --set sans.array.disks.0.latency=5ms --set vms.db.disks.0.used=2GiB --set 'vms.db.guest={}' "${doubtful[@]}")
for row in "1 48s" "4 13s"; do # a second for the snapshot, and 8,192 reads of 5.7 ms
    expect_exit 0 "$orrery" run "${slow[@]}" --set "expect=[job.duration == ${row#* } +- 15%]" \
        --set "timeline=[{at: 1s, backup: {volume: office/Volume1, depth: ${row% *}}, as: job}]"
    [[ $row != 1* ]] || expect_said "waits for its requests"
done
# A node's `copy-depth` does the same for other copies.
for row in "1 >" "8 <"; do
    expect_exit 0 "$orrery" run "${slow[@]}" --scale 8 --set vms.db.disks.0.used=4GiB --set "nodes.node1..node3.copy-depth=${row% *}" \
        --set 'timeline=[{at: 1s, export: {vm: db, rate: 10Gbit/s}, as: job}]' --set "expect=[job.duration ${row#* } 25s]"
    [[ $row != 1* ]] || expect_said "the export of db waits for its requests"
done
for row in "1 >" "8 <"; do
    expect_exit 0 "$orrery" run "$scratch/loss.yaml" --set 'timeline=[]' --set end.at=50s --set "nodes.node1..node2.copy-depth=${row% *}" \
        --set 'nodes.node1..node2.disks=[{size: 1TiB, iops: 50000, latency: 200ms}]' --set 'vms.db.disks=[{size: 1GiB, used: 160MiB}]' \
        --set 'vms.db.replica={to: node2, every: 30s}' --set "expect=[db.replica.first-copy.duration ${row#* } 20s]"
    [[ $row != 1* ]] || expect_said "the first copy of db waits for its requests"
done
cat >"$scratch/deep.yaml" <<END
networks: {line: {rate: 10Mbit/s, delay: 10ms}}
nodes: {office: &node {memory: 256MiB, nics: [line], disks: [10GiB], copy-depth: 5}, branch: *node}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [{size: 21000KiB, used: 9000KiB, as: vhd}, {size: 64MiB, used: 7MiB}]
    guest: {io: [{rate: 5/s, writes: 100%}]}
    replica: {to: branch, every: 30s}
end: {at: 40s}
END
expect_exit 0 "$orrery" fuzz "$scratch/deep.yaml" --runs 20 --jobs 1 --artifacts "$scratch/found"

# A VM fits into a host at any scale if it does at full size.
for scale in 1 2048; do
    for row in "10340MiB succeeded" "10GiB refused"; do
        expect_exit 0 "$orrery" run "$data/failover.yaml" --scale $scale "${doubtful[@]}" --set "nodes.node1..node3.memory=${row% *}" \
            --set 'vms={db1..db2: {cluster: office, node: node1..node2, memory: 5GiB, guest: {content: {zero: 100%}}}}' \
            --set 'timeline=[{at: 1s, live-migrate: {vm: db1, to: node2}, as: move}]' --set "expect=[move.outcome == ${row#* }]"
    done
done

# A migration that is limited by the processor still uses frame trains (nic/trains.h).
expect_exit 0 "$orrery" run $data/idle.yaml --scale 32 --events --set networks.lan=25Gbit/s \
    --set nodes.node1..node2.version=2019
(($(awk '/frames of migrations/ {print $1}' "$scratch/out") < 10000)) || fail "a scaled migration has no trains"

# Unbinding iSCSI from a NIC does not keep a migration from using frame trains.
expect_exit 0 "$orrery" run $data/idle.yaml --events \
    --set 'timeline=[{at: 0s, unbind: {link: node*/lan, use: iscsi}}, {at: 1s, live-migrate: {vm: web, to: node2}}]'
(($(awk '$1 == "events" {print $2}' "$scratch/out") < 100000)) || fail "an unbind stops trains"

# A scale of 1 changes nothing.
"$orrery" run $data/hot-set.yaml --until 2s --json - | grep run_hash >"$scratch/hash"
expect_exit 0 "$orrery" run $data/hot-set.yaml --until 2s --scale 1 --json -
expect_said "$(cat "$scratch/hash")"
! grep -q scaled "$scratch/out" || fail "a run at full size says that it is scaled"

refused() { # WORDS ARGUMENT...
    expect_exit 2 "$orrery" run "${@:2}"
    expect_said "$1"
}
refused "is a PC guest" scenarios/machines/paging.yaml --scale 2
refused "replays a trace" scenarios/trace-redis.yaml --scale 2
refused "'web' would have less than 2 MiB" $data/idle.yaml --scale 1024
refused "try a smaller scale" $data/failover.yaml --scale 512 --set 'vms.db.guest.io=[{size: 1MiB, span: 8MiB}]'
refused "auto or a whole number" $data/idle.yaml --scale atuo
refused "nor 'auto'" $data/idle.yaml --set scale=atuo
refused "--pcap cannot be scaled" $data/idle.yaml --scale 2 --pcap "$scratch/captures"
refused "from 1 to 4096" $data/idle.yaml --scale 0

# What the networks carried is multiplied back, and a dynamic disk fills its volume as fast as at full size.
cat >"$scratch/fills.yaml" <<END
networks: {lan: 10Gbit/s, storage: 10Gbit/s}
sans: {array: {portals: [storage], disks: [{size: 1TiB, model: nvme}], luns: {vms: 20GiB}}}
nodes: {node1..node2: {memory: 4GiB, nics: [lan, storage]}}
clusters: {c: {nodes: node*, volumes: {V: array/vms}}}
vms:
  db:
    cluster: c
    node: node1
    memory: 1GiB
    disks: [{size: 1TiB, place: c/V, as: vhdx}]
    guest: {io: [{size: 256KiB, rate: 16/s, writes: 100%}]}
timeline: [{at: 1s, live-migrate: {vm: db, to: node2}}]
end: {at: 25s}
expect: [db.state == running]
END
expect_exit 0 "$orrery" run "$scratch/fills.yaml" --scale 8 --json "$scratch/run.json"
expect_exit 0 jq -e '.carried[] | select(.name == "lan") | .migration_bytes > 1e9' "$scratch/run.json"
expect_exit 1 "$orrery" run "$scratch/fills.yaml" --scale 8 --set end.at=60s && expect_said 'a full volume'

# A scaled search says so, and confirms its finding at full size.
cat >"$scratch/pause.yaml" <<END
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
vms: {web: {node: node1, memory: 16MiB}}
timeline: [{at: 1s, live-migrate: {vm: web, to: node2}, as: move}]
expect: [{never: web.paused-for > 2s}]
END
expect_exit 1 "$orrery" fuzz "$scratch/pause.yaml" --scale 4 --faults network --fail-fast --confirm \
    --artifacts "$scratch/found" --json "$scratch/fuzz.json"
expect_said "at full size: confirmed"
expect_said "were divided by 4"
expect_exit 1 "$orrery" merge "$scratch/fuzz.json" --html "$scratch/fuzz.html"
expect_said "at full size: confirmed"
grep -q "were divided by 4" "$scratch/fuzz.html" || fail "the page of a search does not say that it is scaled"

# Merged and resumed results still say that they are scaled.
search=("$scratch/paths.yaml" --scale 256 --runs 1 --faults clock --oracles-only --artifacts "$scratch/found")
expect_exit 0 "$orrery" fuzz "${search[@]}" --json "$scratch/first.json"
expect_exit 0 "$orrery" merge "$scratch/first.json" --json "$scratch/merged.json"
expect_exit 0 "$orrery" fuzz "${search[@]}" --resume "$scratch/first.json" --json "$scratch/resumed.json"
for result in first merged resumed; do
    grep -q "were divided by 256" "$scratch/$result.json" || fail "$result.json lacks the scale"
done

# A search of a world that is too large still ends.
cat >"$scratch/large.yaml" <<END
networks: {lan: 25Gbit/s}
nodes: {node1..node2: {memory: 1GiB, nics: [lan]}}
timeline: [{at: 0s, tcp-bulk: {from: node1, to: node2, bytes: 10TiB}}]
END
expect_exit 4 "$orrery" fuzz "$scratch/large.yaml" --for 100ms --artifacts "$scratch/found"
expect_said "the time of --for or --cpu-time was over"

# A plan that makes a volume small gives its size unscaled, and so the disks still fit.
cat >"$scratch/many.yaml" <<'END'
networks: {lan: 10Gbit/s}
sans: {array: {portals: [lan], disks: [8TiB], luns: {vms: 4TiB}}}
nodes: {node1..node3: {memory: 64GiB, nics: [lan]}}
clusters: {office: {nodes: node*, volumes: {Volume1: {lun: array/vms}}}}
vms: {db1..db20: {cluster: office, memory: 1GiB, disks: [{size: 100GiB, place: office/Volume1}]}}
end: {at: 1s}
END
for plan in {1..400..4}; do
    "$orrery" fuzz "$scratch/many.yaml" --scale 32 --faults settings --plan "$plan" >"$scratch/plan.yaml"
    ! grep -q 'lun:.*size' "$scratch/plan.yaml" || break
done
grep -q 'lun:.*size' "$scratch/plan.yaml" || fail "no plan makes the volume small"
expect_exit 0 "$orrery" run "$scratch/plan.yaml" --until 1ms

# All that a search adds is valid at the scenario's scale.
cat >"$scratch/ledger.yaml" <<END
networks: {lan: 10Gbit/s}
sans: {array: {portals: [lan], disks: [8TiB], luns: {vms: 4TiB}}}
nodes: {node1..node3: {memory: 64GiB, nics: [lan]}}
clusters: {office: {nodes: node*, version: 2022, volumes: {Volume1: array/vms}}}
vms:
  db: {cluster: office, memory: 2GiB, disks: [{size: 4GiB, place: office/Volume1, as: vhdx}], guest: {ledgers: [{every: 5s}]}}
timeline:
  - {at: 10s, move-vm: db}
end: {at: 1min}
END
for scale in 7 64 1000; do
    for plan in {1..60..4}; do
        "$orrery" fuzz "$scratch/ledger.yaml" --scale $scale --plan "$plan" | tee "$scratch/plan.yaml"
        "$orrery" run "$scratch/plan.yaml" --until 1ms --quiet 2>"$scratch/out"
        (($? != 2)) || fail "plan $plan cannot run at the scale $scale: $(tail -n 1 "$scratch/out")"
    done >"$scratch/plans"
    grep -q "span: $((272 * scale))KiB" "$scratch/plans" || fail "no plan adds a load at the scale $scale"
done
expect_exit 2 "$orrery" fuzz "$scratch/ledger.yaml" --scale 2048 --plan 1
expect_said 'cannot be scaled by 2048'

# An I/O range need not be a multiple of the request size after it is scaled.
cat >"$scratch/range.yaml" <<END
nodes: {node1: {memory: 4GiB, disks: [100GiB]}}
vms: {db: {node: node1, memory: 1GiB, disks: [8GiB], guest: {io: [{size: 1MiB, start: 100MiB, span: 1GiB, rate: 100/s}]}}}
end: {at: 20s}
expect: [db.io.done > 0]
END
expect_exit 0 "$orrery" run "$scratch/range.yaml" --scale 256 "${doubtful[@]}"

# `auto` counts a write as pooled if its own disk is in a pool, whatever the order of the disks.
cat >"$scratch/mixed.yaml" <<END
networks: {lan: 10Gbit/s}
sans: {array: {portals: [lan], disks: [1TiB], luns: {vms: 500GiB}}}
nodes: {node1..node3: {memory: 8GiB, nics: [lan], disks: [1TiB]}}
clusters: {c: {nodes: node*, pool: {disks: node*/disk*}, volumes: {Pool: {size: 500GiB, mirror: 2}, Lun: array/vms}}}
vms: {db: {cluster: c, memory: 1GiB, guest: {io: [{rate: 200/s, writes: 100%}]}}}
end: {at: 1h}
END
chosen_scale() { # FIRST-VOLUME SECOND-VOLUME WRITTEN-DISK
    "$orrery" run "$scratch/mixed.yaml" --scale auto --set exact-limit=0s --until 1ms --json - --set "vms.db.guest.io.0.disk=$3" \
        --set "vms.db.disks=[{size: 8GiB, place: c/$1}, {size: 8GiB, place: c/$2}]" 2>/dev/null | jq .scaled.by
}
pooled=$(chosen_scale Pool Lun 1) plain=$(chosen_scale Pool Lun 2)
((pooled > plain)) || fail "pooled writes get scale $pooled, and others $plain"
[[ "$(chosen_scale Lun Pool 2) $(chosen_scale Lun Pool 1)" == "$pooled $plain" ]] || fail "the order of disks changes the scale"

# A search says why Orrery has refused a plan, and does not pass if those are many. This volume has no
# room for an added VM.
cat >"$scratch/full.yaml" <<END
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [8GiB], luns: {vms: 1GiB}}}
nodes: {node1..node2: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, volumes: {Volume1: array/vms}}}
vms:
  db: {cluster: office, memory: 1MiB, disks: [{size: 1031000KiB, used: 1MiB, place: office/Volume1, as: fixed-vhd}], guest: {ledgers: [{every: 5s}]}}
end: {at: 10s}
END
for seed in {1..100}; do
    "$orrery" fuzz "$scratch/full.yaml" --seed "$seed" --runs 2 --jobs 1 --artifacts "$scratch/found" --json "$scratch/refused.json" >"$scratch/out" 2>&1
    status=$?
    ! grep -q 'refused to run' "$scratch/out" || break
done
[[ $status -eq 4 ]] || fail "a search of refused plans has the status $status"
expect_said 'Orrery refused to run at least half of the plans'
expect_said 'Orrery refused to run it: office/Volume1: '
expect_exit 4 "$orrery" merge "$scratch/refused.json"

# The headers of a snapshot's files, and their room for the state of devices, are not multiplied.
cat >"$scratch/snapshots.yaml" <<'END'
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 4GiB, nics: [lan], disks: [32GiB]}}
vms:
  db: {node: node1, memory: 128MiB, disks: [{size: 1GiB, as: vhdx}]}
timeline:
  - {at: 1s, snapshot: {vm: db, name: one}}
end: {at: 1min}
END
for scale in 1 64; do
    expect_exit 0 "$orrery" run "$scratch/snapshots.yaml" --scale "$scale" --json "$scratch/run.json"
    expect_said '144 MiB'
    grep -qE '"db.snapshots.space_bytes": 15[01][0-9]{6},' "$scratch/run.json" || fail "the space is not 144 MiB at scale $scale"
done
