# The empty file kept the disk from getting its name back.
name: a put that fails leaves no file
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 32MiB, nics: [lan]}}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node3}}}
vms:
  db:
    cluster: office
    node: node3
    memory: 256KiB
    disks: [{size: 2MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 3s, power: {machine: db, do: power-off}}
  - {at: 5s, rename-file: {volume: office/Volume1, path: db/disk1.vhd, to: keep.vhd}}
  - {at: 6s, put-file: {volume: office/Volume1, path: db/disk1.vhd, size: 1GiB}, as: put}
  - {at: 8s, rename-file: {volume: office/Volume1, path: keep.vhd, to: db/disk1.vhd}, as: back}
  - {at: 10s, power: {machine: db, do: power-on}}
end: {at: 15s}
expect:
  - put.outcome == failed and back.outcome == succeeded
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0
