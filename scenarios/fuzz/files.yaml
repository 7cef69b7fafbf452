# For `orrery fuzz`: files come and go on a small volume, and the array has a volatile cache.
name: file operations on a shared volume
hard-guests: true
ranges:
  count: 1..2
  model: [sas-7200, flash]
  atomic: [4KiB, 512B]
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: $model, atomic: $atomic}], luns: {vms: 512MiB}}
nodes:
  node1..node$count: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 64MiB}}}
timeline:
  - {at: 1s, put-file: {volume: office/Volume1, path: a.iso, size: 1MiB}, outcome: succeeded}
  - {at: 2s, put-file: {volume: office/Volume1, path: new/c.iso, size: 20MiB}, outcome: succeeded}
  - {at: 3s, rename-file: {volume: office/Volume1, path: a.iso, to: b.iso}, outcome: succeeded}
  - {at: 4s, delete-file: {volume: office/Volume1, path: new/c.iso}, outcome: succeeded}
  - {at: 5s, extend-volume: {volume: office/Volume1, size: 300MiB}, outcome: succeeded}
end: {at: 6s}
expect: [office/Volume1.state == direct]
