# The second attempt of a drain must not escape its time limit.
name: a time limit holds for each target
networks: {lan: 10Mbit/s}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms: {db: {cluster: office, node: node1, memory: 4MiB}}
timeline: [{at: 5s, drain: {node: node1, time-limit: 1s}, as: empty}]
end: {at: 30s}
expect:
  - empty.outcome == failed
  - db.node == node1
  - reaches: a drain with a time limit tries another target
