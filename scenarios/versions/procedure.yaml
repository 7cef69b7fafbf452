# yaml-language-server: $schema=../../docs/orrery.schema.json
# A drain of Windows moves only the roles of the cluster, so tool stays on its node.
name: a drain with the version $version
extends: worlds/office.yaml
vary:
  - {version: none, moved: 2}
  - {version: 2008-r2, moved: 1}
  - {version: 2022, moved: 1}
clusters:
  office: {version: $version}
vms:
  tool: {node: node2, memory: 4MiB}
timeline:
  - {at: 5s, drain: node2, as: empty}
expect:
  - empty.outcome == succeeded and empty.moved == $moved and db.node != node2
