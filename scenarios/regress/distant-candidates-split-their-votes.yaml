# All three stood within one round trip, again and again. The cluster formed after more than four minutes.
name: distant candidates split their votes
networks: {lan: {rate: 1Gbit/s, delay: 475ms}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*}}
vms: {db: {cluster: office, node: node2, memory: 128KiB}}
end: {at: 40s}
expect:
  - db.state == running
  - reaches: a candidate lets a distant rival go first
