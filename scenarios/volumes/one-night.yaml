# Does the backup window hurt production? 5% of the data have changed since last night's backup,
# which is not simulated. The changes cross the LAN to a repository while the database works.
name: one night's incremental backup to a repository
networks: {lan: 1Gbit/s, storage: 10Gbit/s}
sans:
  array: {portals: [storage], disks: [100GiB], luns: {vms: 50GiB}}
nodes:
  node1..node3: {memory: 8GiB, nics: [lan, storage]}
  vault: {memory: 8GiB, nics: [lan], disks: [{size: 100GiB, throughput: 400MB/s}]}
clusters:
  office: {nodes: node*, version: 2022, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1GiB
    disks: [{size: 20GiB, used: 20GiB, place: office/Volume1, as: fixed-vhdx}]
    guest: {io: [{size: 8KiB, depth: 8, writes: 30%, rate: 100/s}]}
timeline:
  - {at: 5s, backup: {volume: office/Volume1, incremental: true, changed: 5%, to: vault, depth: 8}, as: night}
expect:
  - night.kind == incremental
  - night.copied > 0.7GiB and night.copied < 1.5GiB
  - night.duration > 7s and night.duration < 15s
  - db.io.latency.p50 < 5ms
