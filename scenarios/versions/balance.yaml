# yaml-language-server: $schema=../../docs/orrery.schema.json
# From 2016 on a node that is over 80 % full gives VMs away: every half hour, and when a node joins.
name: a node is nearly full, and another joins at $joins
vary:
  - {version: 2012-r2, joins: 1min, moved: 0, end: 2min}
  - {version: 2016, joins: 1min, moved: 1, end: 2min}
  - {version: 2016, joins: 29min, moved: 0, end: 2min}
  - {version: 2016, joins: 40min, moved: 1, end: 31min}
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan]}
clusters:
  office: {nodes: node*, joins-later: node3, version: $version}
vms:
  web1..web4: {cluster: office, node: node1, memory: 52MiB}
timeline:
  - {at: $joins, join: node3}
end: {at: $end}
expect:
  - sum(web*.moves) == $moved
accept: [unstarted-order/join1]
