# The guest confirms a record on each disk every 2 s, so one in each second.
name: the figures count all that a failover loses if $case
vary:
  - case: the old primary runs until the end
    least: 170
    most: 182
    timeline:
      - {at: 10s, fault: {link: h1/lan, down: true}}
      - {at: 20s, fail-over: {vm: db, how: unplanned}, as: it}
  - case: it crashes later
    least: 95
    most: 102
    timeline:
      - {at: 10s, fault: {link: h1/lan, down: true}}
      - {at: 20s, fail-over: {vm: db, how: unplanned}, as: it}
      - {at: 100s, fault: {machine: h1, crash: true}}
  - case: it runs on through a second failover
    least: 170
    most: 182
    timeline:
      - {at: 10s, fault: {link: h1/lan, down: true}}
      - {at: 20s, fail-over: {vm: db, how: unplanned}, as: it}
      - {at: 40s, fault: {machine: dr, crash: true}}
      - {at: 41s, fail-over: {vm: db, to: far, how: unplanned}}
  - case: a snapshot had gone back beyond the cut
    least: 17
    most: 24
    timeline:
      - {at: 5s, snapshot: db}
      - {at: 95s, fault: {link: h1/lan, down: true}}
      - {at: 96s, apply-snapshot: db}
      - {at: 116s, fault: {machine: h1, crash: true}}
      - {at: 120s, fail-over: {vm: db, how: unplanned}, as: it}
  - case: the new site lacks a disk
    least: 42
    most: 48
    timeline:
      - {at: 2s, remove-disk: {vm: db, disk: 2}}
      - {at: 5s, live-migrate: {vm: db, to: h2, storage: local}}
      - {at: 15s, fail-over: {vm: db, how: planned}}
      - {at: 90s, fault: {machine: dr, crash: true}}
      - {at: 100s, fail-over: {vm: db, how: unplanned}, as: it}
  - case: it still does at the second attempt
    least: 42
    most: 48
    timeline:
      - {at: 2s, remove-disk: {vm: db, disk: 2}}
      - {at: 5s, live-migrate: {vm: db, to: h2, storage: local}}
      - {at: 15s, fail-over: {vm: db, how: planned}}
      - {at: 90s, fault: {machine: dr, crash: true}}
      - {at: 100s, fail-over: {vm: db, how: unplanned}}
      - {at: 130s, fail-over: {vm: db, how: unplanned}, as: it}
  - case: a test would lose that disk too
    least: 42
    most: 48
    timeline:
      - {at: 2s, remove-disk: {vm: db, disk: 2}}
      - {at: 5s, live-migrate: {vm: db, to: h2, storage: local}}
      - {at: 15s, fail-over: {vm: db, how: planned}}
      - {at: 90s, fail-over: {vm: db, how: test, for: 5s}, as: it}
  - case: the later failover yields to the earlier one
    least: 48
    most: 90
    timeline:
      - {at: 10s, fault: {machine: h1, crash: true}}
      - {at: 10s, fault: {link: dr/lan, down: true, for: 100s}}
      - {at: 11s, fail-over: {vm: db, to: far, how: unplanned}}
      - {at: 50s, fail-over: {vm: db, to: dr, how: unplanned}, as: it}
  - case: the primary hears of one that is cancelled already
    least: 0
    most: 0
    timeline:
      - {at: 5s, fail-over: {vm: db, how: planned}, as: it}
      - {at: 10s, fault: {between: h1, and: dr, partition: true, for: 60s}}
      - {at: 10s, fault: {between: far, and: dr, partition: true, for: 40s}}
      - {at: 11s, fail-over: {vm: db, to: h1, how: unplanned}}
      - {at: 30s, fault: {between: far, and: h1, partition: true, for: 60s}}
      - {at: 31s, fail-over: {vm: db, to: h1, how: cancel}}
networks: {lan: 1Gbit/s}
nodes:
  h1..h2: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  dr: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  far: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: h1
    memory: 128KiB
    disks: [2MiB, {size: 2MiB, bus: scsi}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}, {disk: 2, records: 64, batch: 1, every: 2s}]}
    replica: {to: dr, every: 30s, first-copy: done, extend: {to: far, every: 5min}}
timeline: $timeline
end: {at: 3min}
expect:
  - it.lost-records >= $least and it.lost-records <= $most
  - it.lost-bytes >= it.lost-records * 4KiB and it.lost >= it.lost-records * 900ms
  - db.ledger.missing == db.replica.lost-records
accept: [split-brain/db]
