# The host is back and writes through the near path while a write of its last boot is still on the far one.
name: a write outlives its host on a slow path
networks: {near: 1Gbit/s, far: {rate: 1Gbit/s, delay: 5ms}}
sans:
  array:
    portals: [near, far]
    paths: round-robin
    path-timeout: 2s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true, keeps: none, atomic: 512B}]
    luns: {one: {size: 64MiB, shared: true}}
    digests: true
nodes:
  node1:
    memory: 16MiB
    nics: [near, far]
    disks: [{size: 256MiB, model: flash, lazy-cache: true, iops: 300}]
vms:
  db:
    node: node1
    memory: 1164KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: array/one, as: part, used: 68KiB}]
    guest:
      io:
      - {writes: 80%, rate: 2/s, depth: 4, span: 32KiB, flush-every: 3, phases: [{at: 1s, for: 2s, rate: 80/s}], size: 12KiB, burst: 4, fua: 20%}
      ledgers: [{start: 1MiB, records: 64, batch: 2, every: 700ms}]
  bystander:
    node: "node1"
    memory: 1164KiB
    disks: [{size: 1MiB, place: array/one, used: 68KiB, as: vhd}]
    guest:
      io:
      - {writes: 50%, rate: 2/s, flush-every: 4, size: 12KiB, burst: 4, fua: 20%, phases: [{at: 2.3s, for: 1500ms, rate: 85/s}]}
seed: 286634
policy: {redirtied: skip, look-every: 4}
thresholds: {unflushed-writes: 2, move-copies: 1}
accept: [added-faults]
timeline:
- {at: 2s, move-storage: {vm: db, to: node1/disk1}, outcome: failed}
- {call: {machine: "node1", name: rt_wait, in: "vms_disk_next", task: "storage"}, nth: 191, fault: {machine: node1, crash: true, for: 1ms}, as: fuzz4}
end: {at: 5s}
