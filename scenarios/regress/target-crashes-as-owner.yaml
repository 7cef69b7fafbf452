# The migration succeeded although the VM never ran there.
name: the target crashes between OWNED and the VM's first instruction
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 32MiB, nics: [lan]}
vms:
  db: {node: node1, memory: 1MiB}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
  - {when: move.step == resume, delay: 600us, fault: {machine: node2, crash: true, for: 1s}}
end: {at: 20s}
expect: [move.outcome == failed]
accept: [still-down/db]
