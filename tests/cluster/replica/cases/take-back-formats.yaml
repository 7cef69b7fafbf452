name: a site takes the VM back to disks that were in use when it was turned off or crashed
extends: ../base.yaml
vary: {as: [part, vhd], crash: [12s, 75s]}
vms:
  db:
    memory: 1MiB
    disks: [{size: 8MiB, as: $as}, {size: 8MiB, as: $as}]
    guest: {io: [{size: 4KiB, writes: 100%, rate: 5/s, span: 8MiB, flush-every: 50}]}
    replica: {first-copy: done}
timeline:
  - {at: 5s, fault: {link: office/line, down: true, for: 20s}}
  - {at: 6s, fail-over: {vm: db, how: unplanned}}
  - {at: $crash, fault: {machine: office, crash: true, for: 2s}}
  - {at: 70s, fault: {link: branch/line, down: true, for: 40s}}
  - {at: 85s, fail-over: {vm: db, to: office, how: unplanned}, as: back}
  - {at: 150s, replicate: {vm: db, do: reverse}}
end: {at: 3min}
expect: [back.outcome == succeeded, db.node == office, db.replica.state == replicating]
accept: [data-loss/db, split-brain/db]
