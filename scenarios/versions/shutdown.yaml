# yaml-language-server: $schema=../../docs/orrery.schema.json
# A node is rebooted without a drain. Up to 2012 its VMs are saved and go on elsewhere; from 2012 R2
# on they migrate. Without a version they wait for it.
name: a node is rebooted in order
extends: worlds/office.yaml
vary:
  - {version: none, moves: 0, least: 20s, most: 1min}
  - {version: 2012, moves: 1, least: 750ms, most: 950ms}
  - {version: 2012-r2, moves: 1, least: 500ms, most: 520ms}
clusters:
  office: {version: $version}
vms:
  web1..web3: {cluster: office, node: node2, memory: 16MiB}
timeline:
  - {at: 5s, shut-down: {machine: node2, for: 20s}, as: reboot}
end: {at: 1min}
expect:
  - db.moves == $moves and db.away > $least and db.away < $most
  - reboot.outcome == succeeded and each(web*.moves == $moves)
