# Another node took the LUN without a challenge.
name: a LUN is marked vacant although a VM that is off has a disk there
extends: worlds/owned-lun.yaml
vary:
  other:
    leaves: {at: 9s, move-storage: {vm: c, to: node2/disk1}}
    stays: {at: 9s, power: {machine: c, do: power-off}}
vms:
  slow: {node: node1, memory: 16MiB}
  a: {node: node1, memory: 128KiB, disks: [1MiB], guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}}
  b: {node: node2, memory: 128KiB, disks: [1MiB], guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}}
  c: {node: node2, memory: 128KiB, disks: [1MiB], guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}}
timeline:
  - {at: 1s, live-migrate: {vm: slow, to: node3, policy: {bandwidth: 10Mbit/s}}}
  - {at: 2s, live-migrate: {vm: a, to: node3, storage: array/own}, as: first}
  - {at: 3s, move-storage: {vm: b, to: array/own}}
  - {at: 3s, move-storage: {vm: c, to: array/own}}
  - {at: 8s, power: {machine: b, do: power-off}}
  - $other
  - {at: 45s, power: {machine: b, do: power-on}}
end: {at: 50s}
expect: [first.outcome == refused, a.io.failed == 0]
