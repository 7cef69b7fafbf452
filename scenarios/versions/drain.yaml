# yaml-language-server: $schema=../../docs/orrery.schema.json
# A node moves one VM at a time in 2008 R2, two from 2012 on, and one again since an update of 2022.
# 2012 saves VMs of low priority.
name: a node with five VMs is drained
extends: worlds/office.yaml
vary:
  - {version: 2008-r2, db: medium, least: 15s, most: 20s, above: 500ms, below: 520ms}
  - {version: 2012, db: low, least: 6s, most: 10s, above: 750ms, below: 950ms}
  - {version: 2019, db: low, least: 9s, most: 13s, above: 500ms, below: 520ms}
  - {version: 2022, db: low, least: 15s, most: 20s, above: 500ms, below: 520ms}
clusters:
  office: {version: $version}
vms:
  db: {failover: {priority: $db}}
  web1..web4: {cluster: office, node: node2, memory: 16MiB}
timeline:
  - {at: 5s, drain: node2, as: empty}
expect:
  - empty.failed == 0 and empty.duration > $least and empty.duration < $most
  - db.away > $above and db.away < $below
