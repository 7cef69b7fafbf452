# The cluster keeps the memory of db, which waits for room for its state file. So big3 has no host.
name: a stretched cluster preempts a VM, is shut down, and evicts a node
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sites:
  north: [node1, node2]
  south: [node3]
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 10GiB, model: nvme}]
    luns: {vms: 1GiB, own: 1GiB}
    digests: true
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage]}
  branch:
    memory: 32MiB
    nics: [lan]
    disks: [{size: 2GiB, lazy-cache: true, model: sas-7200, atomic: 512B}]
    version: 2008-r2
clusters:
  office:
    nodes: node*
    version: 2008-r2
    heartbeat: {interval: 250ms, threshold: 5, cross-subnet-threshold: 8}
    isolation: 0s
    failover: {follow-volume: 3s, starts-at-once: 1}
    volumes:
      Volume1:
        lun: array/vms
        pause-after: 3s
        pause-below: 0B
        after-full: stay-paused
        write-through: false
        size: 8MiB
vms:
  db:
    cluster: office
    node: node1
    memory: 18MiB
    disks:
    - {size: 16MiB, place: office/Volume1, as: vhd}
    - {size: 2068KiB, bus: scsi, place: office/Volume1, as: vhd}
    guest:
      ledgers: [{every: 200ms}]
      io:
      - {disk: 2, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, burst: 80, depth: 80, fua: 0%, flush-every: 3}
    failover: {priority: low}
  mail:
    cluster: office
    node: node2
    memory: 1MiB
    disks:
    - {size: 16MiB, place: array/own, as: vhd}
    - {size: 2068KiB, bus: scsi, place: array/own, as: vhd}
    guest:
      ledgers: [{every: 200ms}]
      io:
      - {disk: 2, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, burst: 80, depth: 80, fua: 0%, flush-every: 3}
  big2: {cluster: office, node: node2, memory: 18MiB, failover: {priority: high}}
  big3: {cluster: office, node: node3, memory: 18MiB, failover: {priority: high}}
  till:
    node: branch
    memory: 1MiB
    disks: [{size: 16MiB}, {size: 2068KiB, bus: scsi}]
    guest:
      ledgers: [{every: 200ms}]
      io:
      - {disk: 2, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, burst: 80, depth: 80, fua: 0%, flush-every: 3}
    starts-with-node: true
    stop-action: save
seed: 647546
thresholds:
  log-entries: 4
  batch-transactions: 1
  cached-blocks: 4
  array-commands: 4
  pending-blocks: 2
  move-copies: 1
  export-piece: 256KiB
  replica-buffer: 64KiB
  replica-request: 16KiB
  recovery-point: 10s
  journal-blocks: 24
  step-blocks: 8
  map-extents: 4
  disk-workers: 16
  bitmap-pages: 2
accept: [added-faults]
timeline:
- {at: 4s, shut-down: {machine: office, for: 1s}}
- {at: 12s, evict: node3}
- {at: 19297ms, fault: {link: "node1/*", down: true, for: 3726ms}, as: fuzz4}
- {at: 204001ms, checkup: {}, as: last-look1}
end: {at: 1287s}
