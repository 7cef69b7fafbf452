# yaml-language-server: $schema=../../docs/orrery.schema.json
# A node that hears of its eviction gives up its lease. One that is cut off may still run its VMs.
name: a node is evicted
extends: worlds/office.yaml
vary:
  - {cut: 10min, least: 0s, most: 1s, end: 10s}
  - {cut: 4s, least: 4min, most: 5min, end: 5min}
clusters:
  office: {version: 2019}
timeline:
  - {at: $cut, fault: {between: node2, and: [node1, node3], partition: true}}
  - {at: 5s, evict: node2, as: out}
end: {at: $end}
expect:
  - out.duration >= $least and out.duration < $most and db.away < $most
  - db.state == running and db.node != node2
vms: {db: {failover: {boot-time: 0s}}}
accept: [unstarted-fault/fault1]
