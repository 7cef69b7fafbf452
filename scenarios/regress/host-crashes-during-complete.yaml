# Writes passed by the undo log during the commit, and the cancel left them in the replica.
name: the host crashes while complete is being committed, and the failover is cancelled
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [64MiB]
    guest: {io: [{writes: 100%, size: 4KiB, rate: 2/s, depth: 4}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 35s, fault: {machine: office, crash: true}}
  - {at: 36s, fail-over: {vm: db, how: unplanned}, as: rescue}
  - {at: 59s, fault: {disk: branch/disk1, start: 64MiB, latency: 500ms, for: 5s}}
  - {at: 59600ms, fault: {machine: branch, crash: true, for: 10s}}
  - {at: 59s, fail-over: {vm: db, how: complete}, as: final, outcome: failed}
  - {at: 80s, fail-over: {vm: db, how: cancel}, as: undo}
end: {at: 100s}
expect: [undo.outcome == succeeded]
accept: [still-down/db]
