# The migration was recorded as ordered but never as ended, so the drain waited for it for ever.
name: the source of a drain has no memory for the task of a migration
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  db: {cluster: office, node: node1, memory: 1MiB}
timeline:
  - {at: 2s, drain: node1, as: out}
  - {call: {machine: node1, name: rt_spawn, in: begin}, fault: {machine: node1, call-fails: true, for: 1ms}}
end: {at: 10s}
expect: [out-db.outcome == refused, out.end < 5s, db.node != node1]
