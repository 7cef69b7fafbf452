# hv2 gets both VMs, cannot restore them, and gives them back. The drain still counted them as moved, and called hv1
# empty.
name: drain counts VMs that came back
networks: {san: 1Gbit/s}
sans:
  array:
    portals: [san]
    path-timeout: 4s
    disks: [4GiB]
    luns: {vms: 512MiB, own: 256MiB, mine: 256MiB, vote: 512MiB}
nodes:
  hv1..hv2: {memory: 16MiB, nics: [san]}
clusters:
  shop:
    nodes: hv*
    witness: array/vote
    heartbeat: 2s
    quorum: dynamic-nodes
    without-quorum: turn-off
vms:
  books: {cluster: shop, memory: 256KiB, disks: [{size: 2MiB, place: array/mine, as: part}]}
  bystander: {cluster: "shop", memory: 128KiB, disks: [{size: 1MiB, place: array/mine}]}
accept: [added-faults]
timeline:
- {at: 1s, drain: {node: hv1, parallel: 1}, as: fuzz1}
- {when: fuzz1.end, return: fuzz1}
- {at: 2s, fault: {disk: array/disk1, dead: true, for: 10s}}
end: {at: 10s}
expect: [fuzz1.outcome == failed]
