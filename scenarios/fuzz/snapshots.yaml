# For `orrery fuzz`: VMs of a cluster take, apply and merge snapshots, on a volume or on a LUN.
name: snapshots in a cluster
hard-guests: true
ranges:
  model: [sas-7200, flash]
  format: [vhd, part]
  place: [office/Volume1, array/own, array/plain]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: $model}]
    luns: {vms: 1GiB, own: 1GiB, plain: {size: 1GiB, shared: true}}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
vms:
  db:
    cluster: office
    memory: 256KiB
    disks: [{size: 8MiB, place: $place, as: $format}, {size: 4MiB, place: $place}]
    guest:
      io: [{writes: 60%, rate: 8/s, depth: 4, order: zipf, flush-every: 4}]
      ledgers: [{disk: 2, batch: 2, every: 1s, records: 64}]
timeline:
  - {at: 3s, every: 5s, times: 6, snapshot: db, as: hourly, outcome: succeeded}
  - {at: 15s, delete-snapshot: {vm: db, name: hourly-2}, outcome: succeeded}
  - {at: 20s, apply-snapshot: {vm: db, name: hourly-3}, outcome: succeeded}
  - {at: 25s, delete-snapshot: {vm: db, name: hourly-1}, outcome: succeeded}
  - {at: 33s, delete-snapshot: db, outcome: succeeded}
end: {at: 40s}
expect:
  - db.state == running
