# One error of the store at its boot kept the node from answering peers until the next boot.
name: the target of a migration reboots, and fails once to list its journal
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
vms:
  web1..web2: {node: node1, memory: 256KiB}
timeline:
  - {at: 1s, live-migrate: {vm: web1, to: node2}, as: move, outcome: failed}
  - {call: {machine: node2, name: rt_vm_resume}, fault: {machine: node2, crash: true, for: 1s}}
  - call: {machine: node2, name: rt_store_next, after: migration.handover owned before restart}
    fault: {machine: node2, call-fails: true, for: 1ms}
  - {at: 20s, live-migrate: {vm: web2, to: node2}, as: next}
end: {at: 30s}
expect: [move.end < 20s, next.outcome == succeeded]
accept: [still-down/web1]
