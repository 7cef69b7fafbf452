# yaml-language-server: $schema=../../docs/orrery.schema.json
# From 2016 on a silent node keeps its VMs for four minutes. It loses its shared volumes meanwhile,
# so a VM on one is paused, and a VM without one runs on.
name: a node is cut off for $silent
extends: worlds/office.yaml
vary:
  - {version: 2012-r2, silent: 1min, restarts: 1, away: 0s, end: 80s}
  - {version: 2016, silent: 1min, restarts: 0, away: 45s, end: 80s}
  - {version: 2022, silent: 5min, restarts: 1, away: 235s, end: 310s}
clusters:
  office: {version: $version}
vms:
  diskless: {cluster: office, node: node2, memory: 16MiB, failover: {boot-time: 0s}}
timeline:
  - {at: 5s, fault: {between: node2, and: [node1, node3], partition: true, for: $silent}}
end: {at: $end}
expect:
  - db.restarts == $restarts and db.away > $away and db.state == running
  - diskless.restarts == $restarts and diskless.away < 5s
