# The hand-over came later, and turned it off again.
name: a VM is switched on while its node gives it up for lost storage
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: {lun: array/vms, pause-after: 2s, pause-limit: 2s, after-limit: stay-off}}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, disks: [{size: 2MiB, place: office/One}], guest: {ledgers: [{records: 64, every: 500ms}]}}
timeline:
  - {at: 8s, fault: {machine: array, freeze: true, for: 40s}}
  - {at: 30s, power: {machine: db, do: power-on}}
end: {at: 200s}
expect: [db.state == running]
