# A migration begins at each step of a snapshot, its use, an export and a merge. It is refused or
# completes, and the merge ends either way. The fault of the sweep only marks the instant.
vary:
  place: {volume: office/Volume1, lun: array/own}
  record: {steps: snapshot.step, blocks: snapshot.merged, commits: snapshot.tree}
  method: [live, quick]
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: sas-7200}], luns: {vms: 256MiB, own: 256MiB}}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
vms:
  db:
    cluster: office
    node: node1
    memory: 256KiB
    disks: [{size: 8MiB, place: $place, as: vhd}]
    guest: {io: [{writes: 60%, rate: 5/s}]}
timeline:
  - {at: 3s, snapshot: db, as: take}
  - {at: 10s, apply-snapshot: db, as: undo}
  - {at: 17s, export: db, as: copy}
  - {at: 24s, delete-snapshot: db, as: merge}
  - {when: sweep.start, drain: {node: node1, method: $method}}
  - {at: 35s, delete-snapshot: {vm: db, all: true}, outcome: any} # It is refused if no snapshot is left.
sweep: {fault: {link: node2/lan, delay: 1us, for: 1us}, at: each record of $record}
end: {at: 45s}
expect:
  - take.outcome != failed and undo.outcome != failed and copy.outcome != failed and merge.outcome != failed
  - db.state == running and db.snapshots.space == 0B and db.io.failed == 0
