# Reads through another node get more than one network carries. The coordinator's own get more than both do.
vary:
  - {node: hv2, least: 800MB}
  - {node: hv1, least: 2500MB}
networks: {smb1..smb2: {rate: 10Gbit/s, mtu: 9000B}}
nodes:
  hv1..hv3: {memory: 1GiB, nics: [smb1, smb2], disks: [{size: 1GiB, model: nvme, count: 2}]}
clusters:
  prod: {nodes: hv*, pool: {disks: hv*/disk*, slab: 4MiB}, volumes: {V: {size: 1GiB, mirror: 3, coordinator: hv1}}}
vms:
  db: {cluster: prod, node: $node, memory: 64MiB, disks: [{size: 256MiB, used: 256MiB, place: prod/V}], guest: {io: [{size: 512KiB, depth: 32}]}}
end: {at: 500ms}
expect:
  - db.io.read > $least
