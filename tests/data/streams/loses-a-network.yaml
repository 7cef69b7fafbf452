name: SMB outlives the loss of a network at each step
extends: world.yaml
vary:
  link: [node1/smb1, node2/smb1, node2/smb2]
  record: [migration.step, migration.round]
sweep: {fault: {link: $link, down: true}, at: each record of $record}
expect: [move.outcome == succeeded, web.node == node2]
