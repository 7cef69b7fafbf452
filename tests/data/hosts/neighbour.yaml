name: a VM whose LUN was taken with its neighbour stays off
extends: dead-world.yaml
vms: {other: {disks: [{size: 1MiB, place: array/one}]}}
timeline:
  - {at: 3s, fault: {machine: h1, crash: true, for: 17s}}
  - {at: 5s, force-luns: {vm: db, to: h2}}
  - {at: 15s, power: {machine: db, do: power-on}}
end: {at: 40s}
expect: [db.state == running, other.state != running]
