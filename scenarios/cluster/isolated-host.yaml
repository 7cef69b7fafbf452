# yaml-language-server: $schema=../../docs/orrery.schema.json
# From Windows Server 2016 on, a silent node keeps its VMs for 240 s. That saves a restart after a
# short hang, and prolongs the downtime after a long one.
name: an isolated host keeps its VMs for a while
vary:
  - {isolation: 0s, hang: 1min, restarts: 1}
  - {isolation: 240s, hang: 1min, restarts: 0}
  - {isolation: 240s, hang: 10min, restarts: 1}
networks: {lan: 1Gbit/s, cluster: 10Gbit/s}
nodes:
  node1..node3: {memory: 32GiB, nics: [lan, cluster]}
clusters:
  office: {nodes: node*, version: "2016", isolation: $isolation}
vms:
  web: {cluster: office, node: node2, memory: 2GiB, failover: {boot-time: 0s}}
timeline:
  - {at: 20s, fault: {machine: node2, freeze: true, for: $hang}}
end: {at: 6min}
expect:
  - web.state == running and web.restarts == $restarts
  - web.away < $isolation + 12s
report:
  - {show: web.away, heading: downtime}
