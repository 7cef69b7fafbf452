# yaml-language-server: $schema=orrery.schema.json
# One top-of-rack switch carries half of lan, and smb1. Does anybody notice its loss?
extends: hyperconverged.yaml
name: a switch dies
timeline:
  - {at: 10s, fault: {switch: lan/2, crash: true, for: 30s}}
  - {at: 10s, fault: {switch: smb1, crash: true, for: 30s}}
expect:
  - {always: each(prod/*.health == healthy)}
  - each(app*.io.longest-stall < 10s)
