# No reservation stops the target, whether the array forgets before the migration or after the later
# order. The nodes have reserved the LUN for their other VMs, and do not notice the loss.
name: the target of a migration wakes after the array has lost its reservations
extends: stale-target.yaml
vary:
  shared: [true]
  outage:
    before: {at: 1s, fault: {machine: array, crash: true, for: 100ms}}
    after: {when: second.end, delay: 1s, fault: {machine: array, crash: true, for: 100ms}}
sans:
  array: {keeps-reservations: false}
vms:
  other1..other3:
    node: node1..node3
    memory: 128KiB
    disks: [{size: 1MiB, place: array/vms}]
    guest: {ledgers: [{records: 64, batch: 1, every: 35s}]}
timeline:
  - $outage
expect:
  - each(other*.io.failed == 0)
