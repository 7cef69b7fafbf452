# The VM is lost with the target of its migration. A later trouble made the oracle bystander forget the first.
name: lost VM and a later crash
policy: hyper-v
networks: {migration: 100Mbit/s}
nodes:
  node1..node3: {cpu: intel/broadwell, memory: 256MiB, nics: [migration]}
vms:
  web: {node: node1, memory: 1MiB}
accept: [added-faults]
timeline:
- {at: 5s, live-migrate: {vm: web, to: node3}, as: onward, outcome: failed}
- {when: onward.step == disks, delay: 1200us, fault: {machine: node3, crash: true, for: 300ms}, as: fuzz1}
- {at: 40s, fault: {machine: node3, crash: true, for: 300ms}, as: fuzz2}
end: {at: 100s}
