# The source has removed the migration from its journal, so it says nothing of it after its reboot.
name: source crashes after it freed a crashed vm
networks: {lan: 1Gbit/s}
nodes:
  node1..node2:
    memory: 128MiB
    nics: [lan]
    migration: {spacing: 500ms, setup: 300ms, clean-up: 500ms}
vms:
  web: {node: node1, memory: 4MiB, starts-with-node: true}
policy: {threshold: 0s, rounds: 2, when-not-converging: abort}
accept: [added-faults]
timeline:
- {at: 11s, live-migrate: {vm: web, to: node2}}
- {at: 22s, live-migrate: {vm: web, to: node1}}
- {when: live-migrate2.step == resume, delay: 300ms, fault: {machine: node2, crash: true, for: 100ms}, as: fuzz2}
- {when: live-migrate2.step == resume, power: {machine: web, do: crash}, as: fuzz5}
- {when: fuzz5.end, power: {machine: web, do: power-on}, as: fuzz5-undo, outcome: failed}
end: {at: 100s}
