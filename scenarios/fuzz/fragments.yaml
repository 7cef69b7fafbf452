# For `orrery fuzz`: two files grow in turns, and so need extent trees. Others then reuse their blocks.
name: a small, fragmented volume
hard-guests: true
ranges:
  count: 2..3
  model: [sas-7200, flash]
  size: [64KiB, 1MiB, 4KiB]
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: $model}], luns: {vms: 16MiB}}
nodes:
  node1..node$count: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
timeline:
  - {at: 1s, put-file: {volume: office/Volume1, path: a.iso, size: 8KiB}, outcome: succeeded}
  - {at: 1.2s, put-file: {volume: office/Volume1, path: b.iso, size: 8KiB}, outcome: succeeded}
  - {at: 1.4s, put-file: {volume: office/Volume1, path: a.iso, size: 16KiB}, outcome: succeeded}
  - {at: 1.6s, put-file: {volume: office/Volume1, path: b.iso, size: 16KiB}, outcome: succeeded}
  - {at: 1.8s, put-file: {volume: office/Volume1, path: a.iso, size: 24KiB}, outcome: succeeded}
  - {at: 2s, put-file: {volume: office/Volume1, path: b.iso, size: 24KiB}, outcome: succeeded}
  - {at: 2.2s, put-file: {volume: office/Volume1, path: a.iso, size: 32KiB}, outcome: succeeded}
  - {at: 2.4s, put-file: {volume: office/Volume1, path: b.iso, size: 32KiB}, outcome: succeeded}
  - {at: 2.6s, put-file: {volume: office/Volume1, path: a.iso, size: 40KiB}, outcome: succeeded}
  - {at: 2.8s, put-file: {volume: office/Volume1, path: b.iso, size: 40KiB}, outcome: succeeded}
  - {at: 3s, move-volume: {volume: office/Volume1}, outcome: succeeded}
  - {at: 3.5s, put-file: {volume: office/Volume1, path: a.iso, size: 48KiB}, outcome: succeeded}
  - {at: 4s, delete-file: {volume: office/Volume1, path: a.iso}, outcome: succeeded}
  - {at: 5s, put-file: {volume: office/Volume1, path: b.iso, size: 4KiB}, outcome: succeeded}
  - {at: 15s, put-file: {volume: office/Volume1, path: new/c.iso, size: $size}, outcome: succeeded}
end: {at: 16s}
expect: [office/Volume1.state == direct]
