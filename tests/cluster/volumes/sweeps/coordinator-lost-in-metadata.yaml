# The coordinator fails at each frame that it exchanges with the array, so in the middle of every
# kind of change: format, create, grow, truncate, rename, delete. Each order still takes effect once.
name: the coordinator is lost at every point of its work on metadata
vary:
  how:
    crash: {machine: node2, crash: true}
    freeze: {machine: node2, freeze: true, for: 8s}
    path: {link: node2/storage, down: true}
networks: {cluster: 1Gbit/s, storage: {rate: 1Gbit/s, mtu: 9000B}}
sans:
  array: {portals: [storage], path-timeout: 2s, disks: [10GiB], luns: {vms: 1GiB}}
nodes:
  node1..node3: {memory: 1GiB, nics: [cluster, storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node2, blank: true}}}
vms:
  db:
    cluster: office
    node: node1
    memory: 4MiB
    disks: [{size: 100MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{writes: 70%, rate: 20/s, flush-every: 5}]}
timeline:
  - {at: 1s, put-file: {volume: office/Volume1, path: a/b.iso, size: 300MiB}, as: put}
  - {when: put.end, put-file: {volume: office/Volume1, path: a/b.iso, size: 200MiB}, as: cut}
  - {when: cut.end, rename-file: {volume: office/Volume1, path: a/b.iso, to: c.iso}, as: rename}
  - {when: rename.end, delete-file: {volume: office/Volume1, path: c.iso}, as: delete}
sweep: {fault: $how, at: each frame, link: node2/storage}
end: {at: 14s}
expect:
  - put.outcome == succeeded and cut.outcome == succeeded
  - rename.outcome == succeeded and delete.outcome == succeeded
  - office/Volume1.free > 850MiB and db.io.failed == 0
  # After the late points the run has no 7 s left.
  - sweep.start > 7s or (office/Volume1.longest-takeover < 7s and db.io.longest-stall < 7s)
