# The target waited for the command's data for ever, and its place in the session was lost.
name: a command is aborted by a fence, and then by its own initiator
networks: {storage1: 1Gbit/s, storage2: 1Gbit/s, line: 1Mbit/s}
sans:
  array:
    portals: [storage1, storage2]
    controllers: 2
    path-timeout: 4s
    disks: [{size: 20GiB, model: sas-7200}]
    luns: {vms: 4GiB, own: 1GiB, quorum: 1GiB}
nodes:
  node1..node2: {memory: 256MiB, nics: [storage1, storage2, line]}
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
accept: [added-faults]
timeline:
- {at: 40s, live-migrate: {vm: db, to: node2}, as: live}
- {at: 45s, fault: {link: "node2/*", delay: 500ms, for: 60s}, as: fuzz1}
- {at: 91s, fault: {between: [node2], and: [node1], partition: true, for: 5s}, as: fuzz4}
end: {at: 200s}
