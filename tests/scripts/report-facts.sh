#!/usr/bin/env bash
# Tests the facts in a report that an administrator would check: which VM was hit hardest, why, and
# what was left undone.
# shellcheck disable=SC2016 # backquotes are the report's
# shellcheck source=tests/lib/tools/script-test.sh
. "${0%/*}/../lib/tools/script-test.sh"
[[ -n $orrery ]] || skip 'there is no program'
cd "$scratch" || exit 1

says() { # WORDS
    tr -s ' \n' ' ' <out | grep -qF -- "$1" || fail "does not say '$1' but: $(head -n 8 out | tr '\n' '|')"
}
denies() { # WORDS
    ! tr -s ' \n' ' ' <out | grep -qF -- "$1" || fail "says '$1'"
}

cat >clinic.yaml <<'END'
networks: {lan: 10Gbit/s}
sans: {array: {portals: [lan], disks: [10GiB], luns: {vms: 4GiB}}}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [lan]}
  far: {memory: 1GiB, nics: [lan], disks: [10GiB]}
clusters: {prod: {nodes: hv*, version: 2019, volumes: {Data: array/vms}}}
vms:
  db: {cluster: prod, node: hv1, memory: 16MiB, disks: [{size: 8MiB, place: prod/Data}]}
  app1..app3: {cluster: prod, node: hv2, memory: 8MiB, disks: [{size: 8MiB, place: prod/Data}]}
END

# The database is down for longest, and its applications lose the most and start without it.
cat >site.yaml <<'END'
extends: clinic.yaml
vms:
  db:
    guest: {io: [{rate: 2/s, writes: 100%}]}
    failover: {boot-time: 20s}
    replica: {to: far, every: 30s, first-copy: done}
  app1..app3:
    guest: {io: [{rate: 2/s, writes: 100%}]}
    failover: {start-after: db}
    replica: {to: far, every: 5min, first-copy: done}
timeline:
  - {at: 40s, fault: {machine: hv*, crash: true}}
  - {at: 41s, fail-over: {vm: db, to: replica, how: unplanned}}
  - {at: 41s, fail-over: {vm: app1..app3, to: replica, how: unplanned}}
expect:
  - each(vms/*.state == running) and count(nodes/*.state == running) == 1
  - db.away < app1.away
END
expect_exit 1 "$orrery" run site.yaml --html page.html
says 'app2, app3 and db lost data too, but no more'
says 'app1 started while db was down, because a standalone host ignores `start-after`; the same goes for app2 and app3'
says 'count(nodes/*.state == running) == 1 pass'
grep -qE 'app1.away +fail +[0-9.]+ s against [0-9.]+ s$' out || fail "one side of a comparison: $(grep ' fail ' out)"
grep -q '>down, db<' page.html || fail 'the page does not name db as down for longest'
expect_exit 1 "$orrery" run "$root/tests/viz/explain/site-lost.yaml" --html page.html
grep -m1 '<dt>' page.html | grep -q 'that came back, db.</dt><dd>40\.' || fail "the tiles of a lost site: $(grep '<dt>' page.html)"

# The report blames `isolation` for the downtime if one host loses power, but not if all do.
expect_exit 0 "$orrery" run clinic.yaml --set end.at=6min --set 'timeline=[{at: 10s, fault: {machine: hv*, crash: true, for: 5min}}]'
denies '`isolation`'
expect_exit 0 "$orrery" run clinic.yaml --set end.at=6min --set 'timeline=[{at: 10s, fault: {machine: hv1, crash: true, for: 5min}}]'
says '4 min of db'\''s downtime is `isolation`'

# It blames no default of the detection for the downtime of a VM that no node has room for.
cat >no-room.yaml <<'END'
networks: {lan: 1Gbit/s}
nodes: {hv1: {memory: 8GiB, nics: [lan]}, hv2..hv3: {memory: 2GiB, nics: [lan]}}
clusters: {prod: {nodes: hv*}}
vms: {db: {cluster: prod, node: hv1, memory: 4GiB}}
timeline: [{at: 10s, fault: {machine: hv1, crash: true}}]
end: {at: 1min}
END
expect_exit 1 "$orrery" run no-room.yaml
denies '`heartbeat.threshold`'
expect_exit 0 "$orrery" run no-room.yaml --set vms.db.memory=1GiB
says '`heartbeat.threshold`'

# A patch moves coordinators in order, and names a VM that it does not bring back.
cat >patch.yaml <<'END'
extends: clinic.yaml
timeline: [{at: 5s, patch: {cluster: prod, reboot: 10s}, as: night}]
end: {when: night.end}
END
expect_exit 0 "$orrery" run patch.yaml --verbose --html page.html
grep -q '>longest downtime in a move of the patch, ' page.html || fail 'the page lacks the downtime in the patch'
says 'the patch brought it back'
denies 5120
denies 'did not bring'
cat >crowded.yaml <<'END'
extends: patch.yaml
vms: {db: {memory: 64MiB}}
timeline: [{when: db.node != hv1, fault: {machine: hv1, memory-pressure: 95%}}]
END
expect_exit 0 "$orrery" run crowded.yaml --set 'timeline.night.patch.nodes=[hv1]'
says 'the patch did not bring db back to hv1'

# The report names the VM that blocks a patch, and gives the free memory at full size.
cat >full.yaml <<'END'
extends: patch.yaml
nodes: {hv1..hv3: {memory: 16GiB}}
sans: {array: {disks: [200GiB], luns: {vms: 100GiB}}}
vms:
  db: {memory: 8GiB}
  app1..app3: {memory: 3GiB}
  mail: {cluster: prod, node: hv3, memory: 10GiB}
END
expect_exit 4 "$orrery" run full.yaml --scale 8
says 'db could not move away, because hv1 is paused, hv2 has only 6620 MiB free, hv3 has only 5596 MiB free'

# With a Windows version, a quick migration has that version's blackout too.
expect_exit 0 "$orrery" run clinic.yaml --set 'timeline=[{at: 5s, quick-migrate: {vm: app1, to: hv3}, as: move}]' \
    --set 'expect=[move.downtime > 500ms]'

# Saved memory is one long stream to a spinning disk, which serves the guest in between.
cat >stream.yaml <<'END'
nodes: {node1: {memory: 2GiB, disks: [{size: 50GiB, model: sas-15k}]}}
vms: {db: {node: node1, memory: 1GiB, disks: [{size: 10GiB, as: vhd}], guest: {io: [{writes: 100%, rate: 5/s}]}}}
timeline: [{at: 2s, snapshot: db, as: keep}]
expect: [keep.duration > 10s, db.io.latency.max < 5s]
END
expect_exit 0 "$orrery" run stream.yaml

# At a large scale a healthy guest has no stalls, but a real outage is still reported.
cat >slow.yaml <<'END'
scale: 1024
nodes: {node1: {memory: 64GiB, disks: [{size: 10TB, iops: 2000, latency: 5ms, throughput: 750MB/s}]}}
vms: {db: {node: node1, memory: 8GiB, disks: [{size: 3TiB, as: vhdx}], guest: {io: [{writes: 100%, rate: 100/s}]}}}
end: {at: 1min}
expect: [db.io.failed == 0]
END
expect_exit 0 "$orrery" run slow.yaml
denies 'had no disk'
expect_exit 4 "$orrery" run slow.yaml --set 'timeline=[{at: 20s, fault: {disk: node1/disk1, stuck: true, for: 35s}}]'
says 'had no disk'

# A fault with several targets is reported in the plural.
cat >plural.yaml <<'END'
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB, 1GiB], luns: {lun1..lun2: 100MiB}}}
nodes: {node1: {memory: 16MiB, nics: [lan]}}
timeline:
  - {at: 1s, fault: {disk: [array/disk1, array/disk2], read-errors: 10%, for: 1s}}
  - {at: 3s, fault: {disk: array/disk1, read-errors: 20%, for: 1s}}
END
expect_exit 0 "$orrery" run plural.yaml --verbose
says 'disk2 failed 10% of their reads'
says 'disk1 failed 20% of its reads'
