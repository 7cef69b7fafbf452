# Only the file of an attached disk keeps a VM from starting.
name: the file of a second disk is deleted
extends: ../versions/worlds/office.yaml
vary:
  - {removed: 2, state: running}
  - {removed: 3, state: failed}
vms:
  db:
    starts-without-disk: false
    disks:
      - {size: 64MiB, place: office/Volume1, as: vhd}
      - {size: 64MiB, place: office/Volume1, as: vhd, bus: scsi}
      - {size: 64MiB, place: office/Volume1, as: vhd, bus: scsi}
timeline:
  - {at: 1s, remove-disk: {vm: db, disk: $removed}}
  - {at: 5s, power: {machine: db, do: power-off}}
  - {at: 10s, delete-file: {volume: office/Volume1, path: db/disk2.vhd}, as: delete}
  - {at: 15s, power: {machine: db, do: power-on}}
end: {at: 25s}
expect:
  - delete.outcome == succeeded
  - db.state == $state
