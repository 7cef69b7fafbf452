# node1 is back in time to win the election, and crashes again. The others then lose their leases, which is no harm without a cause.
name: new leader crashes in its election
networks: {storage: 1Gbit/s, fabric: {rate: 8Gbit/s, kind: fibre-channel}}
sans:
  fibre:
    portals: [fabric]
    controllers: 2
    disks: [{size: 1GiB, lazy-cache: true, model: sas-7200}]
    luns: {vms: 128MiB}
    max-burst: 16KiB
    outstanding-r2ts: 4
file-servers:
  filer:
    portals: [storage]
    controllers: 2
    disks: [{size: 1GiB, model: flash}]
    shares: {smb: {size: 128MiB, continuous: true}}
nodes:
  node1..node3: {memory: 256MiB, nics: [storage, fabric]}
clusters:
  office:
    nodes: node*
    witness: filer/smb
    volumes: {fibre: {lun: fibre/vms, after-full: stay-paused, size: 39MiB}}
    without-quorum: turn-off
vms:
  db1:
    cluster: office
    memory: 1164KiB
    disks:
    - {size: 2068KiB, bus: scsi, place: office/fibre, used: 1028KiB, class: compressible, as: vhd}
  db3: {cluster: office, memory: 1164KiB}
accept: [added-faults]
timeline:
- {at: 1s, put-file: {volume: office/fibre, path: tmp/fuzz1.iso, size: 4KiB}, as: fuzz1}
- {when: fuzz1.end, delay: 300ms, delete-file: {volume: office/fibre, path: tmp/fuzz1.iso}, as: fuzz1-undo}
- {at: 2s, live-migrate: {vm: db1, to: node2, storage: office/fibre}, as: fuzz2, outcome: failed}
- {call: {machine: "node1", name: rt_store_put, in: "migration_journal_new_id", task: "live-migration", object: "migration-ids"}, fault: {machine: node1, crash: true, for: 1s}, as: fuzz4}
- {call: {machine: "node1", name: rt_store_put, in: "save_vote", task: "cluster", object: "cluster/vote", after: "cluster.view"}, nth: 2, delay: 1ms, fault: {machine: node1, crash: true, for: 1ms}, as: fuzz5}
end: {at: 10s}
