# yaml-language-server: $schema=orrery.schema.json
# One switch of the pair dies, and then a switch of the storage network. Do the VMs run on?
extends: company.yaml
name: a switch dies
timeline:
  - {at: 0s, ping: {from: desk, to: sql, every: 100ms, count: 900}, as: user}
  - {at: 10s, fault: {switch: lan/2, crash: true, for: 20s}}   # desk itself hangs on lan/1
  - {at: 40s, fault: {switch: iscsi-a, crash: true, for: 50s}}
expect:
  - user.longest-gap < 1s
  - each(*.restarts == 0) and each(*.io.failed == 0)
accept: [disk-stall]   # disks wait until their path has failed over
