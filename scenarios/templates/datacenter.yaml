# yaml-language-server: $schema=orrery.schema.json
# Pacemaker and KVM with a shared volume and a remote replica
#
# Each cell lets something happen to the cluster of datacenter-cluster.yaml. docs/guides/testing/datacenter.md explains both files.
#     orrery image datacenter.yaml && orrery run datacenter.yaml --cell event=drain,weakened=nothing
#     orrery run datacenter.yaml --cell weakened=replica
name: a datacenter keeps what its VMs have acknowledged ($event, with $weakened weakened)
extends:
  file: datacenter-cluster.yaml
  with: {event: $items, for: $for, others-for: $others-for, may-lose: $may-lose, settings: $settings}
expect:                                 # Only a fault that a search or an extending file adds can excuse these.
  - {that: $outcome, waived-by: {listed-after: writes, hitting: $depends-on}}
  - {that: $gaps, waived-by: {listed-after: writes}}
  - {that: db.replica.age.max < $age, waived-by: {listed-after: writes, hitting: [main, remote, wan]}}
vary:
  # A cell says what happens (items), what has to become of db (outcome), which parts take part in that (depends-on),
  # what the clients may notice (gaps), and how old the replica may get (age).
  - {event: drain, weakened: nothing, settings: "", for: 8s, others-for: 8s, may-lose: 0, age: 15s, depends-on: main,
     items: [&drain {when: writes.start, delay: 2s, exec: {vm: host1, run: crm_attribute --node host1 --name standby --update on}},
             {when: writes.start, as: listen, exec: {vm: client, run: python3 -S /kvm-check.py listen, timeout: 2min}},
             {when: db.migration.step == done or listen.end, delay: 200ms, as: check, exec: {vm: client, run: python3 -S /kvm-check.py ask}}],
     outcome: &migrated db.holder == host2 and db.longest-gap < 1s and db.migration.outcome == succeeded,
     gaps: each(*-writes.longest-gap) < 2s and check.status == 0}

  # The host dies between two cycles, while its bitmap has changed blocks.
  - {event: host-dies, weakened: nothing, settings: "", for: 35s, others-for: 35s, may-lose: 0, age: 35s, depends-on: [main, node5],
     items: &crash {when: writes.acknowledged > 50 and db.replica.age > 3s, fault: {machine: node1, crash: true, for: 20s}},
     outcome: db.holder == host2 and db.moves == 1,
     gaps: &restart-gaps each(*writes.longest-gap) < 25s and web-writes.longest-gap < 20s}

  - {event: path-fails, weakened: nothing, settings: "", for: 35s, others-for: 35s, may-lose: 0, age: 30s, depends-on: main,
     items: {when: writes.start, delay: 2s, fault: {link: node1/san1, down: true, for: 25s}},
     outcome: db.holder == host1 and db.moves == 0,
     gaps: each(*writes.longest-gap) < 20s}

  - {event: line-fails, weakened: nothing, settings: "", for: 35s, others-for: 35s, may-lose: 0, age: 35s, depends-on: main,
     items: {when: writes.start, delay: 2s, fault: {line: wan, down: true, for: 20s}},
     outcome: db.moves == 0,
     gaps: writes.longest-gap < 1s and each(*-writes.longest-gap) < 2s}

  # The operator starts the replica after ten seconds, and gives the users its address.
  # The other VMs have no replica and stay down, so their clients finish before the disaster.
  - {event: site-lost, weakened: nothing, settings: "", for: 30s, others-for: 1s, may-lose: db.replica.lost-records, age: 20s,
     depends-on: [main, remote, wan, node5],
     items: [{when: writes.acknowledged > 50 and db.replica.age > 3s, fault: {site: main, crash: true}, as: disaster},
             {when: disaster.start, delay: 10s, exec: {vm: standby, run: python3 /datacenter-receiver.py fail-over}, as: recovery},
             {when: recovery.end, exec: {vm: client, run: echo 10.0.2.200 >/run/db-address}}],
     outcome: db.holder == standby and db.replica.lost < 10s and writes.lost < 100 and web.holders == 0,
     gaps: writes.longest-gap < 20s}

  # Pacemaker's default is to stop a VM and to start it on the other host.
  - {event: drain, weakened: migration, settings: "", for: 8s, others-for: 8s, may-lose: 0, age: 15s, depends-on: main,
     items: [{when: writes.start, exec: {vm: host1, run: crm_resource --resource db --meta --set-parameter allow-migrate --parameter-value false}},
             *drain],
     outcome: *migrated, gaps: each(*-writes.longest-gap) < 2s}

  # QEMU ignores the flushes of its guests.
  - {event: host-dies, weakened: volume, settings: DISK_CACHE=unsafe, for: 35s, others-for: 35s, may-lose: 0, age: 35s,
     depends-on: [main, node5], items: *crash, outcome: db.holder == host2 and db.moves == 1, gaps: *restart-gaps}

  # After a crash has lost the bitmap of changed blocks, the sender goes on with an empty one.
  - {event: host-dies, weakened: replica, settings: AFTER_LOST_BITMAP=go-on, for: 35s, others-for: 35s, may-lose: 0, age: 35s,
     depends-on: [main, node5], items: *crash, outcome: db.holder == host2 and db.moves == 1, gaps: *restart-gaps}
