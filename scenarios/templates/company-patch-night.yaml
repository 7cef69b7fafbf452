# yaml-language-server: $schema=orrery.schema.json
# Each host in turn is drained, reboots for 5 min, and gets its VMs back. Does anybody notice?
extends: company.yaml
name: patch night
timeline:
  - {at: 10s, patch: {cluster: prod, reboot: 5min}, as: night}
end: {when: night.end, at-most: 8h}
expect:
  - night.outcome == succeeded
  - each(vms/*.restarts == 0)
  - sql.away < 1s
