# The server loses the cache of its disk between a write and the flush that follows it.
name: what was not flushed is sent again
extends: ../base.yaml
vms:
  db: {guest: {io: [{writes: 50%, rate: 50/s, start: 4MiB, span: 64KiB, flush-every: 100}]}}
timeline:
  - {at: 3s, fault: {machine: filer, crash: true, for: 2s}}
end: {at: 15s}
expect:
  - db.io.failed == 0 and db.restarts == 0 and db.ledger.missing == 0
