# The oracle took the answer that it was reading for a leak.
name: a node hangs for good while it reserves its LUN again
extends: worlds/owned-lun.yaml
sans: {array: {keeps-reservations: false}}
vms:
  db: {node: node1, memory: 128KiB, disks: [1MiB]}
timeline:
  - {at: 4s, live-migrate: {vm: db, to: node2, storage: array/own}, as: first}
  - {at: 28s, fault: {machine: array, crash: true, for: 1s}}
sweep: {fault: {machine: node2, freeze: true}, at: each frame, link: node2/storage}
end: {at: 60s}
accept: [early-end/db]
