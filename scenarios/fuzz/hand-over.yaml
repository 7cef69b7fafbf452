# For `orrery fuzz`: two hosts without a cluster hand a VM and its LUN to each other.
name: live and quick migrations with a LUN
hard-guests: true
ranges:
  format: [part, vhd]
  delay: [1ms, 5us]
networks: {lan: {rate: 1Gbit/s, delay: $delay}, san: 1Gbit/s}
sans:
  array:
    portals: [san]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    luns: {own: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, san]}
vms:
  db:
    node: node1
    memory: 256KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: array/own, as: $format}]
    guest:
      writers: [{pages: 64KiB, touch: 50/s}]
      ledgers: [{records: 64, batch: 1, every: 1s}]
timeline:
  - {at: 1s, quick-migrate: {vm: db, to: node2}, outcome: succeeded}
  - {at: 3s, live-migrate: {vm: db, to: node1}, outcome: succeeded}
end: {at: 5s}
expect: [db.state != paused, db.ledger.missing == 0]
