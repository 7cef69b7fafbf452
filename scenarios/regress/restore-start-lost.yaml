# The restore succeeded, and the VM stayed off.
name: the node of a clustered VM is cut off as its restore ends
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [{size: 8GiB, model: flash}], luns: {vms: 1GiB, own: 256MiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db:
    cluster: office
    node: node1
    memory: 1MiB
    disks: [{size: 2MiB, place: office/One}]
    guest: {ledgers: [{records: 64, batch: 1, every: 500ms}]}
timeline:
  - {at: 4s, backup: {volume: office/One}, as: nightly}
  - {at: 10s, restore: {vm: db, from: nightly}, as: back, outcome: failed}
  - {at: 10005ms, fault: {link: node1/lan, down: true, for: 20s}}
end: {at: 90s}
expect:
  - back.outcome != succeeded or db.state == running
  - db.state == powered-down
