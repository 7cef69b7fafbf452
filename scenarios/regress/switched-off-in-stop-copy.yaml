# The report blamed a migration for the time that an administrator had left the VM off.
name: a VM is switched off in stop-copy and on much later
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {vms: 1GiB}}
nodes:
  node2..node3: {memory: 16MiB, nics: [lan, san]}
vms:
  db: {node: node2, memory: 1MiB, nics: [lan], disks: [{size: 2MiB, place: array/vms}]}
timeline:
  - {at: 3s, live-migrate: {vm: db, to: node3}, as: m}
  - {when: m.step == stop-copy, delay: 1ms, power: {machine: db, do: power-off}}
  - {at: 20s, power: {machine: db, do: power-on}}
end: {at: 30s}
expect: [m.outcome == failed, db.state == running]
