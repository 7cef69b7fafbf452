# yaml-language-server: $schema=../../docs/orrery.schema.json
# A VM's own ResiliencyPeriod overrides that of its cluster.
name: a node dies, and one of its VMs does not wait for it
extends: worlds/office.yaml
clusters:
  office: {version: 2016, isolation: 40s}
vms:
  urgent: {cluster: office, node: node2, memory: 16MiB, failover: {isolation: 0s, boot-time: 0s}}
timeline:
  - {at: 5s, fault: {machine: node2, crash: true}}
end: {at: 65s}
expect:
  - urgent.failovers == 1 and urgent.away < 15s
  - db.failovers == 1 and db.away > 50s
