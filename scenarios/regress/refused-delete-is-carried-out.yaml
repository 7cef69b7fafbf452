# The node told the refusal and crashed. The leader then repeated the request, when the VM was off.
name: a deletion that was refused stays undone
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
  - {at: 5s, delete-file: {volume: office/Volume1, path: db/disk1.vhd}, as: delete}
  - {when: delete.end, fault: {machine: node3, crash: true}}
  - {at: 6s, power: {machine: db, do: power-off}}
  - {at: 40s, power: {machine: db, do: power-on}}
end: {at: 50s}
expect:
  - delete.outcome == refused and office/Volume1.problems == 0
  - db.state == running and db.io.failed == 0 and db.ledger.missing == 0
