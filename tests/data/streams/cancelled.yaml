name: a cancelled migration frees its target at once, though a network is down
extends: world.yaml
timeline:
  - {when: move.rounds == 1, fault: {link: node2/smb2, down: true}}
  - {at: 11s, cancel: move}
  - {at: 11500ms, live-migrate: {vm: web, to: node2, when-busy: refuse}, as: again}
expect: [move.outcome == cancelled, again.outcome == succeeded]
