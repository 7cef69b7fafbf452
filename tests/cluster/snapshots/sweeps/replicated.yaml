# A fault at each step of snapshots and of replication, while each goes on beside the other.
extends: ../../replica/base.yaml
vary:
  fault:
    office: {machine: office, crash: true, for: 2s}
    branch: {machine: branch, crash: true, for: 2s}
    line: {link: office/line, down: true, for: 15s}
  record: {snapshots: snapshot.step, replica: replica.step}
vms: {db: {memory: 256KiB, disks: [8MiB, 8MiB]}}
timeline:
  - {at: 10s, snapshot: db}
  - {at: 30s, export: db}
  - {at: 60s, apply-snapshot: db}
  - {at: 80s, fail-over: {vm: db, how: planned}}
  - {at: 90s, snapshot: db}
  - {at: 100s, fail-over: {vm: db, how: planned}}
  - {at: 110s, delete-snapshot: db}
sweep: {fault: $fault, at: each record of $record}
end: {at: 4min}
expect:
  - db.replica.state == replicating
  - db.state == lost or (db.ledger.missing == 0 and db.ledger.damaged == 0)
accept: [still-down/db] # After the last crashes nothing starts db again, so it cannot read.
