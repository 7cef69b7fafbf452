# The power-off has withdrawn the migration from the database, so the source needs no claim to resume the VM.
name: a power off is overtaken in a migration
networks: {lan: 100Mbit/s}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {interval: 2s, threshold: 3}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB}
accept: [added-faults]
timeline:
- {at: 80s, every: 10s, times: 2, patch: {cluster: office, reboot: 1s, rejoin: 20s, wait: 10s}, outcome: any}
- {at: 80.2s, fault: {link: node2/lan, delay: 5s, direction: from, for: 1s}, as: fuzz7}
- {at: 80.2s, power: {machine: db, do: power-off}, as: fuzz8}
- {when: fuzz8.start, delay: 50ms, power: {machine: db, do: power-on}, as: fuzz8-undo}
- {at: 82s, fault: {link: node1/lan, delay: 10s, for: 1s}, as: fuzz5}
- {at: 83s, live-migrate: {vm: db, to: node3}, as: fuzz2, outcome: failed}
end: {at: 100s}
