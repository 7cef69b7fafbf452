# The oracle one-owner overlooked a claim that was not the first change of its log entry.
name: dynamic memory, new disks, snapshots and storage moves together
policy: hyper-v
networks:
  lan: {rate: 1Gbit/s, team: 2}
sans:
  array: {portals: [lan], path-timeout: 4s, disks: [10GiB], luns: {v1: 1GiB, v2: 1GiB, own: 1GiB}}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/v1, Volume2: array/v2}}
vms:
  db: {cluster: office, memory: 4MiB, dirty-page-size: 4KiB, qos: 5}
accept: [added-faults]
timeline:
- {at: 18s, live-migrate: {vm: db, to: node2}, outcome: failed}
- {when: live-migrate1.step == disks, fault: {link: node1/lan/2, loss: 100%, for: 5s}, as: fuzz1}
- {at: 20s, drain: {node: node1, parallel: 1}, as: fuzz2}
- {when: fuzz2.end, return: fuzz2, as: fuzz2-undo}
end: {at: 50s}
