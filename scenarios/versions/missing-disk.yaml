# yaml-language-server: $schema=../../docs/orrery.schema.json
# A VM does not start without a file of an attached disk. It starts again once the file is back.
name: a VM fails to start without its disk
extends: worlds/office.yaml
vary:
  - {version: none, path: db/disk1.vhd, running: 1}
  - {version: 2012, path: db/disk1.vhd, running: 0}
  - {version: 2022, path: db/disk1.vhd, running: 0}
  - {version: 2022, path: db/disk2.vhd, running: 0}
  - {version: 2022, path: db/snapshots.bin, running: 0}
clusters:
  office: {version: $version}
vms:
  db:
    disks:
      - {size: 64MiB, place: office/Volume1, as: vhd}
      - {size: 64MiB, place: office/Volume1, as: vhd, bus: scsi}
timeline:
  - {at: 3s, snapshot: {vm: db, memory: false}}
  - {at: 5s, power: {machine: db, do: power-off}}
  - {at: 10s, rename-file: {volume: office/Volume1, path: $path, to: old.vhd}, as: away}
  - {at: 15s, power: {machine: db, do: power-on}}
  - {at: 25s, power: {machine: db, do: power-off}, as: look}
  - {at: 30s, rename-file: {volume: office/Volume1, path: old.vhd, to: $path}, as: back}
  - {at: 35s, power: {machine: db, do: power-on}}
end: {at: 45s}
expect:
  - away.outcome == succeeded and back.outcome == succeeded
  - {within: 1ns, after: look.start, holds: count(db*.state == running) == $running}
  - db.state == running
