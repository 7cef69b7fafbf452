# The leader crashes as the first patch ends, and repeats its last steps. They must not be held against the second patch.
name: the end of a patch is told twice
networks: {lan: 100Mbit/s}
nodes:
  node1..node3:
    memory: 16MiB
    nics: [lan]
    migration: {spacing: 500ms, setup: 300ms, clean-up: 500ms}
clusters:
  office: {nodes: node*, heartbeat: {interval: 2s, threshold: 3}, quorum: dynamic-nodes}
vms:
  bystander: {cluster: "office", memory: 1164KiB}
policy: {threshold: 0s, rounds: 2, when-not-converging: abort}
accept: [added-faults]
timeline:
- {at: 80s, every: 10s, times: 2, patch: {cluster: office, reboot: 1s, rejoin: 20s, wait: 10s}}
- {call: {machine: "node1", name: rt_wait, in: "db_commit", task: "order", after: "order.ends"}, fault: {machine: node1, crash: true, for: 1s}, as: fuzz1}
end: {at: 100s}
