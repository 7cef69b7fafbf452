# A migration whose source crashed after the commit point stayed a success when the target crashed
# too, before it had run the VM.
name: the target crashes just after the source
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan, san]}
clusters:
  office: {nodes: node*, volumes: {One: array/vms}}
vms:
  db: {cluster: office, node: node2, memory: 1MiB, nics: [lan], disks: [{size: 2MiB, place: office/One}]}
timeline:
  - {at: 3s, live-migrate: {vm: db, to: node3}, as: m}
  - {when: m.step == resume, fault: {machine: node2, crash: true}}
  - {when: m.step == resume, delay: 100us, fault: {machine: node3, crash: true}}
end: {at: 4s}
expect: [m.outcome == failed]
accept: [still-down/db]
