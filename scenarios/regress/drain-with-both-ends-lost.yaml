# Nobody will run the VM again, so the drain must not wait for that.
name: the source of a drain hangs in the hand-over, and the target crashes
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 3s, drain: node2, as: d, outcome: failed}
  - {when: d-db.step == resume, fault: {machine: node2, freeze: true}}
  - {when: d-db.step == resume, fault: {machine: [node1], crash: true, for: 1s}}
  - {at: 3500ms, power: {machine: db, do: power-off}}
end: {at: 10min}
expect: [d.duration < 60s]
accept: [still-down/db]
