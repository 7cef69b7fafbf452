# The evicted node takes unflushed writes with it, and the VM is replicated before it boots again.
name: snapshots between two clusters
extends: ../../replica/clusters.yaml
vms: {db: {memory: 256KiB}}
timeline:
  - {at: 25s, export: db, as: step1}
  - {at: 30s, fail-over: {vm: db, how: planned}, as: step2}
  - {at: 40s, snapshot: db, as: step3}
  - {at: 45s, evict: b1}
  - {at: 48s, power: {machine: db, do: power-off}}
  - {at: 70s, import: {vm: db, from: step1}, as: step4}
end: {at: 80s}
expect:
  - each(step*.outcome == succeeded) and db.replica.resyncs == 2 and db.ledger.missing == 0
accept: [missing-input/db/used]
