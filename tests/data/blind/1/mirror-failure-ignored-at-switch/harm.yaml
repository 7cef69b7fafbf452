name: mirror-failure-ignored-at-switch
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: node1
    memory: 16MiB
    disks: [{size: 32MiB, used: 4MiB}]
    guest: {ledgers: [{batch: 2, every: 50ms}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2, storage: local, policy: {bandwidth: 10Mbit/s}}, as: move}
  - {when: move.step == pre-copy, fault: {disk: node2/disk1, stuck: true, for: 6s}}
  - {at: 40s, power: {machine: db, do: reboot}}
end: {at: 42s}
expect: [db.state == running, db.ledger.missing == 0]
