# The saved memory was dropped when the operation began, before the order was refused.
name: an order that is refused meets a VM that was saved with its host
nodes: {host: {memory: 64MiB, disks: [1GiB]}}
vms:
  web: {node: host, memory: 1MiB, stop-action: save, disks: [2MiB, {size: 2MiB, bus: scsi}]}
timeline:
  - {at: 2s, shut-down: {machine: host, for: 1s}}
  - {at: 5s, add-disk: {vm: web, disk: 2}, as: wrong}
  - {at: 6s, power: {machine: web, do: power-on}}
end: {at: 9s}
expect:
  - wrong.outcome == refused
  - {sequence: [wrong.end, {record: owner.restored}]}
