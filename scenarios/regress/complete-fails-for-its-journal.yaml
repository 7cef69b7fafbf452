# The guest wrote on without the undo log, and the cancel left its writes in the replica.
name: complete fails for its journal, the guest writes on, and the failover is cancelled
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [64MiB]
    guest: {io: [{writes: 100%, size: 4KiB, rate: 2/s, flush-every: 1}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 35s, fault: {machine: office, crash: true}}
  - {at: 36s, fail-over: {vm: db, how: unplanned}, as: rescue}
  - {at: 59s, fault: {disk: branch/disk1, start: 64MiB, write-errors: 100%, read-errors: 100%, for: 10s}}
  - {at: 59s, fail-over: {vm: db, how: complete}, as: final}
  - {at: 80s, fail-over: {vm: db, how: cancel}, as: undo}
end: {at: 100s}
expect: [final.outcome == failed and undo.outcome == succeeded]
