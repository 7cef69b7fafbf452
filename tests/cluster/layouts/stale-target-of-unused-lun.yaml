# The LUN has no room for the VM's saved state, so its owner gives it up with the disk.
name: the target of a migration wakes while the disk is detached
extends: stale-target.yaml
vary: {shared: [false]}
sans:
  array: {luns: {vms: {size: 2MiB}}}
vms:
  db: {memory: 2MiB}
timeline:
  - {when: second.end, delay: 4s, remove-disk: db}
  - {when: second.end, delay: 21s, add-disk: db}
expect:
  - db.scsi-disks == 1
