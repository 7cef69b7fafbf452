# For `orrery fuzz`: the buffers of guests fill a host, and have to make room for demand and for other VMs.
name: a crowded host with dynamic memory
hard-guests: true
ranges:
  driver: [works, refuses]
  priority: [50, 0, 100]
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 128MiB, nics: [lan]}
vms:
  db:
    node: node1
    memory: 8MiB
    starts-with-node: true
    dynamic-memory: {minimum: 2MiB, maximum: 128MiB, buffer: 1000%, priority: $priority}
    guest: {content: {zero: 100%}, demand: 16MiB, balloon: {after: 1s}}
  web:
    node: node1
    memory: 4MiB
    starts-with-node: true
    dynamic-memory: {minimum: 1MiB, maximum: 48MiB}
    guest:
      content: {zero: 100%}
      demand: {size: 2MiB, phases: [{at: 12s, every: 30s, for: 16s, size: 32MiB}]}
      balloon: {after: 1s, driver: $driver}
  mail: {node: node1, memory: 16MiB, running: false, guest: {content: {zero: 100%}}}
timeline:
  - {at: 9s, power: {machine: mail, do: power-on}, outcome: succeeded}
  - {at: 11s, live-migrate: {vm: web, to: node2}, outcome: succeeded}
  - {at: 22s, live-migrate: {vm: web, to: node1}, outcome: succeeded}
  - {at: 30s, restart: mail, outcome: succeeded}
end: {at: 32s}
expect: [db.state != paused, web.state != paused]
