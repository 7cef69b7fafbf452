# A node cannot give up a request to its own disk. The oracle did not count that fault as in the way.
name: the source's own disk is stuck while the VM is paused
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan], disks: [8GiB]}
vms:
  db:
    node: node1
    memory: 128KiB
    disks: [{size: 2MiB, as: vhdx}]
    guest: {ledgers: [{records: 64, every: 1s}]}
timeline:
  - {at: 2320ms, live-migrate: {vm: db, to: node2, storage: local}, as: move}
  - {when: move.step == disks, fault: {disk: node1/disk1, stuck: true, for: 15s}}
end: {at: 30s}
expect:
  - move.outcome == failed and db.state == running
