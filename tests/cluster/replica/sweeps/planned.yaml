name: a fault at each step of a first copy, a cycle and a planned failover
extends: ../base.yaml
vary:
  - {fault: {machine: office, crash: true, for: 20s}}
  - {fault: {machine: branch, crash: true, for: 20s}}
  - {fault: {machine: [office, branch], crash: true, for: 20s}}
  - {fault: {machine: branch, freeze: true, for: 90s}}
  - {fault: {link: branch/line, down: true, for: 90s}}
  - {fault: {link: branch/line, duplicate: 30%, reorder: 30%, for: 20s}}
  - {fault: {disk: office/disk1, write-errors: 100%, for: 20s}}
  - {fault: {disk: branch/disk1, write-errors: 100%, for: 20s}}
  - {fault: {machine: [office, branch], clock-step: -3h}}
sweep: {fault: $fault, at: each record of replica.step}
timeline:
  - {at: 40s, fail-over: {vm: db, how: planned}, as: move}
  - {at: 7min, power: {machine: db, do: power-on}}
vms: {db: {disks: [{size: 64MiB, used: 4MiB}, {size: 64MiB, used: 0B}], replica: {every: 5min}}}
end: {at: 9min}
expect:
  - db.state == running and db.ledger.missing == 0
  - db.replica.state == replicating and db.replica.age < 6min
