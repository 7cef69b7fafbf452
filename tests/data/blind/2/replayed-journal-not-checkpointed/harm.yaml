name: replayed journal not checkpointed
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 4s, disks: [{size: 4GiB, model: flash, keeps: none, lazy-cache: true}], luns: {vms: 3GiB}}
nodes:
  node1..node3: {memory: 1GiB, nics: [lan, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node1}}}
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1GiB, place: office/Volume1, as: vhd}]
    guest:
      io: [{writes: 100%, rate: 30/s, start: 64MiB, flush-every: 5}]
      ledgers: [{every: 100ms}]
timeline:
  - {at: 5s, fault: {machine: node*, crash: true, for: 1s}}
  - {at: 25s, fault: {machine: node*, crash: true, for: 1s}}
end: {at: 45s}
expect: [db.state == running, db.ledger.missing == 0, db.ledger.damaged == 0]
