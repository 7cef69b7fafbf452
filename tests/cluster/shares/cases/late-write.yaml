# Writes of a node are on their way while it is fenced and its VM starts elsewhere.
name: a late write of a fenced node does not land, by SMB
extends: ../base.yaml
timeline:
  - {at: 1s, fault: {link: node2/storage, delay: 4s, direction: from}}
  - {at: 1s, fault: {link: node2/cluster, down: true}}
clusters:
  office: {heartbeat: {interval: 250ms, threshold: 4}}
end: {at: 15s}
expect:
  - db.state == running and db.node != node2 and db.ledger.missing == 0
