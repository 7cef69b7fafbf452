# The source crashes while it cleans up, and finishes that after its reboot. The migration has ended with the crash.
name: a crash in the clean-up ends a migration once
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
vms:
  db: {node: node1, memory: 128KiB}
timeline:
- {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
- {call: {machine: node1, name: rt_store_remove}, fault: {machine: node1, call-fails: true, for: 2s}}
- {at: 2s, fault: {machine: node1, crash: true, for: 10s}}
end: {at: 30s}
expect:
- move.outcome == succeeded and move.end == 2s
