# A write lands while its controller hangs in the middle of a CPU turn. The controller learns of it shortly after its
# thaw. That is no write after the fence. Only some seeds draw the requests that lead there; with others the run is UNKNOWN.
name: a busy controller thaws after a fence
networks: {storage2: 1Gbit/s}
sans:
  array:
    portals: [storage2]
    controllers: 2
    paths: least-queue
    digests: false
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns:
      own: {size: 1GiB, mount-time: 3s, unmount-time: 3s}
      common: {size: 1GiB, shared: true}
nodes:
  node1..node2: {memory: 256MiB, nics: [storage2]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: array/own}]
    guest:
      io:
      - {writes: 50%, rate: 2/s, depth: 4, span: 64KiB, flush-every: 4, phases: [{at: 11150ms, for: 1500ms, rate: 120/s}]}
    starts-with-node: true
    stop-action: save
  web:
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: array/common, as: vhd}]
    guest: {io: [{writes: 50%, rate: 2/s, span: 128KiB, flush-every: 20}]}
    starts-with-node: true
    stop-action: save
seed: 706510
accept: [added-faults]
timeline:
- {call: {machine: "array/controller1", name: rt_alloc, in: "iscsi_slices_reserve", task: "iSCSI worker"}, nth: 4, fault: {machine: array/controller1, freeze: true, for: 10s}, as: fuzz1}
- {call: {machine: "node1", name: rt_wait, in: "settle", task: "storage"}, move-storage: {vm: db, to: array/common, as: vhdx, rate: 1000Mbit/s}, as: fuzz2}
end: {at: 50s}
expect: [fuzz2.outcome == succeeded, db.io.failed == 0]
