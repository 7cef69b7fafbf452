# The LUN is being probed whenever the networks are due to be checked. The VM must leave all the same.
name: a slow LUN hides no lost network
networks: {lan: 1Gbit/s, san: 1Gbit/s, pub: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {l0: 128MiB, l1: 128MiB, l2: 128MiB, l3: 128MiB}}
nodes:
  a1..a2: {memory: 32MiB, nics: [lan, san, pub]}
clients:
  share: {nics: [lan]}
clusters:
  a: {nodes: [a1, a2], witness: share, version: 2025}
vms:
  vm0: {node: a2, cluster: a, memory: 128KiB, disks: [{size: 2MiB, place: array/l0}], nics: [pub]}
timeline:
- {at: 12s, fault: {disk: array/disk1, latency: 6s}}
- {at: 20s, fault: {link: a2/pub, down: true}}
end: {at: 200s}
expect:
- vm0.node == a1
