# For `orrery fuzz`: one VM with every feature, beside a replicated one, on a converged network.
name: dynamic memory, new disks, snapshots and storage moves together
hard-guests: true
ranges:
  place: [office/Volume1, array/own]
  pages: [4KiB, 2MiB]
  rules: [hyper-v, qemu, xen]
policy: $rules
networks:
  lan: {rate: 1Gbit/s, team: 2, qos: {like: hyper-v, cluster: {priority: 7, vlan: 11}}}
sans:
  array: {portals: [lan], path-timeout: 4s, disks: [10GiB], luns: {v1: 1GiB, v2: 1GiB, own: 1GiB}}
nodes:
  node1..node3: {memory: 64MiB, nics: [lan]}
  branch: {memory: 64MiB, nics: [lan], disks: [1GiB]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/v1, Volume2: array/v2}}
vms:
  db:
    cluster: office
    memory: 4MiB
    dynamic-memory: {minimum: 2MiB, maximum: 8MiB}
    dirty-page-size: $pages
    nics: [lan]
    qos: 5
    disks: [{size: 4MiB, place: $place, as: vhd}]
    guest:
      content: {zero: 95%}
      dirty: {rate: 20kB/s, working-set: 64KiB, phases: [{every: 10s, for: 2s, rate: 40kB/s}]}
      io: [{writes: 50%, rate: 2/s, span: 64KiB, flush-every: 4}]
      ledgers: [{disk: 2, records: 64, batch: 1, every: 1s}]
  mail:
    cluster: office
    memory: 256KiB
    disks: [{size: 4MiB, place: office/Volume2, as: vhd}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 3s, add-disk: {vm: db, size: 4MiB}, outcome: succeeded}
  - {at: 6s, snapshot: db, outcome: succeeded}
  - {at: 12s, move-storage: {vm: db, to: office/Volume2}, outcome: succeeded}
  - {at: 18s, live-migrate: {vm: db, to: node2}, outcome: succeeded}
  - {at: 23s, apply-snapshot: db, outcome: succeeded}
  - {at: 27s, quick-migrate: {vm: db, to: node3}, outcome: succeeded}
  - {at: 32s, export: db, outcome: succeeded}
  - {at: 36s, delete-snapshot: db, outcome: succeeded}
end: {at: 40s}
expect:
  - db.state == running
