# For `orrery fuzz`: all services at once, for bugs that lie between them.
name: a cluster with a disk witness, a shared volume, a LUN of one VM, and a replica
hard-guests: true
networks: {lan: 1Gbit/s, storage1: 1Gbit/s, storage2: 1Gbit/s, line: 1Mbit/s}
sans:
  array:
    portals: [storage1, storage2]
    controllers: 2
    path-timeout: 4s
    disks: [{size: 20GiB, model: sas-7200}]
    luns: {vms: 4GiB, own: 1GiB, quorum: 1GiB}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan, storage1, storage2, line]}
  branch: {memory: 256MiB, nics: [line], disks: [10GiB]}
clusters:
  office: {nodes: node*, witness: array/quorum, volumes: {Volume1: {lun: array/vms}}}
vms:
  db:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
    replica: {to: branch, every: 30s}
  mail:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: array/own}]
    guest: {io: [{writes: 50%, rate: 2/s, span: 64KiB, flush-every: 4}]}
timeline:
  - {at: 20s, quick-migrate: {vm: mail, to: node1}, as: quick, outcome: succeeded}
  - {at: 40s, live-migrate: {vm: db, to: node2}, as: live, outcome: succeeded}
end: {at: 70s}
expect:
  - office.quorum and office.witness.state == online
  - office/Volume1.state == direct
  - mail.state == running
  - db.state == running or db.node == branch
