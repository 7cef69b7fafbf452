# yaml-language-server: $schema=../../../docs/orrery.schema.json
# A VM waits for its node, which never comes back.
name: a node stays off
networks: {lan: 1Gbit/s}
nodes: {node1..node3: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, failover: {reboot-wait: 10s}}}
vms: {web: {cluster: office, node: node2, memory: 1MiB}}
timeline: [{at: 5s, shut-down: {machine: node2, vms: wait}}, {at: 6s, checkup: {}}]
