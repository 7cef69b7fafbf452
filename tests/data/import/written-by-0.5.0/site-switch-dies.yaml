# `orrery import` renews this file unless it is edited. Checksum: ea6a3670
# yaml-language-server: $schema=orrery.schema.json
# One of the two switches to the storage dies. Do the VMs run on?
extends: 'site.yaml'
name: a storage switch dies
scale: auto  # a quick estimate, and the exact run if that cannot decide
timeline:
  - {at: 10s, fault: {switch: iscsi-a, crash: true, for: 50s}}
end: {at: 90s}
expect:
  - each(*.restarts == 0) and each(*.io.failed == 0)
