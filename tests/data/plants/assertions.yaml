name: a guest asserts that no page goes back in a migration
networks: {lan: 20Mbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan]}
vms:
  web:
    node: node1
    memory: 4MiB
    guest: {machine: pc, board: acpi, boot: {program: asserter, cmdline: first=7 pages=64}}
timeline:
  - {at: 150ms, live-migrate: {vm: web, to: node2}, as: move}
end: {at: 4s}
expect: [move.outcome == succeeded]
