# No host stored which VMs start with it, so with --real this one stayed off.
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], disks: [8GiB], luns: {own: {size: 1GiB}}}
nodes: {h1..h2: {memory: 64MiB, nics: [lan, san], disks: [2GiB]}}
vms:
  web: {node: h1, memory: 1MiB, stop-action: save, starts-with-node: true, disks: [{size: 2MiB, place: array/own}]}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: h2}, as: move}
  - {at: 2500ms, shut-down: {machine: h2, for: 1s}, as: reboot}
end: {at: 14s}
expect: [web.state == running]
