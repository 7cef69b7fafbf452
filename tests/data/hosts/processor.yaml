name: a host refuses the memory of a guest that has seen a newer processor
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [2GiB], luns: {vms: 1GiB}}}
nodes:
  old: {memory: 64MiB, nics: [lan], cpu: intel/nehalem}
  new: {memory: 64MiB, nics: [lan], cpu: intel/broadwell}
clusters: {c: {nodes: [old, new], volumes: {V: array/vms}}}
vms:
  db: {node: new, cluster: c, memory: 1MiB, disks: [{size: 1MiB, place: c/V}]}
  web: {node: new, cluster: c, memory: 1MiB, disks: [{size: 1MiB, place: c/V}], guest: {compatible: true}}
timeline:
  - {at: 2s, snapshot: web}
  - {at: 5s, fail-over: {vm: web, to: old}}
  - {at: 20s, apply-snapshot: web, as: hidden}
  - {at: 2s, snapshot: db}
  - {at: 5s, fail-over: {vm: db, to: old}}
  - {at: 20s, apply-snapshot: db, as: back}
end: {at: 30s}
expect: [db.state == running, back.cause == incompatible, hidden.outcome == succeeded]
