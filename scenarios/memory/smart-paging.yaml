# yaml-language-server: $schema=../../docs/orrery.schema.json
# Two desktops have shrunk, and a third VM has taken the rest of the host. A restart works, with a
# part of the startup memory on disk. A start from the off state does not.
name: a restart on a full host
nodes:
  node1: {memory: 6GiB}
vms:
  desk1..desk2: {node: node1, memory: 2GiB, dynamic-memory: {minimum: 512MiB}}
  db: {node: node1, memory: 1GiB, dynamic-memory: {maximum: 6GiB}, guest: {demand: 5000MiB}}
timeline:
  - {at: 30s, restart: desk1, as: restart}
  - {at: 60s, power: {machine: desk2, do: power-off}}
  - {at: 62s, power: {machine: desk2, do: power-on}}
end: {at: 90s}
expect:
  - restart.outcome == succeeded and desk1.state == running
  - desk1.memory.smart-paging > 10s and desk1.memory.smart-paging < 15s
  - desk2.state != running
  - power2.outcome == failed
