networks: {line: 100Mbit/s}
nodes: {office: {memory: 64MiB, nics: [line], disks: [1GiB]}, branch: {memory: 64MiB, nics: [line], disks: [1GiB]}}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [16MiB]
    guest: {io: [{writes: 100%, size: 1KiB, rate: 1/s}]}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 5s, fault: {disk: office/disk1, read-errors: 100%, for: 5s}}
  - {at: 70s, fail-over: {vm: db, how: planned}, as: over}
end: {at: 80s}
expect: [over.outcome == succeeded]
