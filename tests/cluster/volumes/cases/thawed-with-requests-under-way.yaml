# The coordinator hangs during a backup, and wakes up in a new incarnation with its reads under way.
name: a node registers a new key only when the requests of the old one have ended
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns: {vms: 1GiB}
nodes:
  node1..node3: {memory: 256MiB, nics: [storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 512MiB}}}
vms:
  db1: {cluster: office, memory: 1MiB}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{writes: 40%, rate: 20/s, depth: 8, span: 64KiB}]}
timeline:
  - {at: 8s, backup: {volume: office/Volume1, rate: 4Mbit/s}}
  - {at: 8.1s, fault: {machine: node1, freeze: true, for: 10s}}
end: {at: 20s}
expect: [node1.quorum, db2.state == running]
accept: [failed-order/backup1]
