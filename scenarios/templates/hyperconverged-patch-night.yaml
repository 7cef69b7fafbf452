# yaml-language-server: $schema=orrery.schema.json
# Each host is drained and rebooted, and the next waits for the repair. How long does the night take?
extends: hyperconverged.yaml
name: patch night
timeline:
  - {at: 10s, patch: {cluster: prod, reboot: 3min}, as: night}
end: {when: night.end, at-most: 8h}
expect:
  - night.outcome == succeeded and each(app*.restarts == 0)
  - {always: each(prod/*.current-copies >= 2)}
