# yaml-language-server: $schema=../../docs/orrery.schema.json
# Two of three nodes lose power, and quorum is forced on the third. They return before the network
# to it does. What it teaches: being a majority, they form a second cluster, unless that is prevented.
name: nodes that return after a forced quorum
vary:
  - {order: 45s, two-clusters: false}
  - {order: 2min, two-clusters: true} # too late, so the orders are refused
networks: {lan: 1Gbit/s, heartbeat: 1Gbit/s}
nodes:
  node1..node3: {memory: 16GiB, nics: [lan, heartbeat]}
clusters:
  office: {nodes: node*}
vms:
  web: {cluster: office, node: node1, memory: 1GiB}
timeline:
  - {at: 10s, fault: {machine: [node1, node2], crash: true, for: 40s}}
  - {at: 10s, fault: {between: node3, and: [node1, node2], partition: true, for: 80s}, as: cut}
  - {at: 30s, force-quorum: node3}
  - {at: $order, prevent-quorum: node1, outcome: any}
  - {at: $order, prevent-quorum: node2, outcome: any}
end: {at: 130s}
expect:
  - {within: 0s, after: cut.end, holds: node1.quorum == $two-clusters and node3.quorum}
  - {within: 20s, after: cut.end, holds: each(node*.cluster-service == running) and not office.forced}
  - each(node*.quorum) and web.state == running
accept: [data-loss/web]
