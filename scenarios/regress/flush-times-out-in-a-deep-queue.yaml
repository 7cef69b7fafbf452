# A neighbour's rush of requests fills the queue of a slow disk, and a migration's flush takes longer than its disk-
# wait. That is a true reason, although there is no fault.
name: flush times out in a deep queue
networks: {storage1: 1Gbit/s, storage2: 1Gbit/s, line: 1Mbit/s}
sans:
  array:
    portals: [storage2]
    controllers: 2
    path-timeout: 4s
    disks: [{size: 20GiB, model: sas-7200, lazy-cache: true, throughput: 40Mbit/s}]
    luns: {vms: 4GiB, own: 1GiB, quorum: 1GiB}
    max-burst: 16KiB
    outstanding-r2ts: 4
    paths: round-robin
nodes:
  node1..node2: {memory: 256MiB, nics: [storage1, storage2, line]}
  branch: {memory: 256MiB, nics: [line], disks: [10GiB]}
clusters:
  office:
    nodes: node*
    witness: array/quorum
    volumes: {Volume1: {lun: array/vms}}
    clock-error: 200000ppm
vms:
  db:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: office/Volume1, as: vhd, used: 1028KiB, class: compressible}]
    guest:
      io:
      - {size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, start: 278528B, span: 272KiB, burst: 8, depth: 32, fua: 0%}
    replica: {to: branch, every: 30s, compress: false}
    backup-service: false
  mail:
    cluster: office
    memory: 1MiB
    disks: [{size: 16MiB, place: array/own, used: 1028KiB, class: compressible, as: fixed-vhd}]
    guest:
      io:
      - {writes: 50%, rate: 2/s, span: 64KiB, flush-every: 4, burst: 8, depth: 32, fua: 0%, phases: [{at: 39.9s, for: 1500ms, rate: 85/s}]}
    backup-service: false
policy: xen
timeline:
- {at: 40s, live-migrate: {vm: db, to: node2, policy: {disk-wait: 1s, silence-timeout: 3s}}, as: live}
end: {at: 50s}
expect:
- live.outcome == failed and db.state == running
