# yaml-language-server: $schema=orrery.schema.json
# A host loses power. How long are its VMs away? Try --set clusters.prod.isolation=0s
extends: company.yaml
name: a host dies
timeline:
  - {at: 30s, fault: {machine: hv1, crash: true}}
end: {after-last: 450s}
expect:
  - sql.state == running and each(app*.state == running)
  - sql.away < 7min
# Other VMs restart or wait for their disks, and the replica of sql needs a resynchronization.
accept: [outage, disk-stall, unprotected/sql]
