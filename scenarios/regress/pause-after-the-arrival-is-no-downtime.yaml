# The source still cleans up when the VM is paused at its target. That pause is not the migration's downtime.
name: a pause after the arrival is no downtime
networks: {lan: 1Gbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [lan], migration: {clean-up: 5s}}
clusters:
  office: {nodes: [node3, node4]}
vms:
  lone: {node: node1, memory: 1MiB}
  kept: {cluster: office, node: node3, memory: 1MiB}
timeline:
- {at: 1s, live-migrate: {vm: lone, to: node2}, as: move1}
- {at: 1s, live-migrate: {vm: kept, to: node4}, as: move2}
- {at: 2s, power: {machine: lone, do: pause}}
- {at: 2s, power: {machine: kept, do: pause}}
- {at: 4s, power: {machine: lone, do: resume}}
- {at: 4s, power: {machine: kept, do: resume}}
end: {at: 10s}
expect:
- each(move*.end > 5s)
- each(move*.downtime < 100ms)
