# For `orrery fuzz`: one VM owns its LUN, and another has a dynamic VHD on a shared one.
name: VMs on an array with two paths
hard-guests: true
ranges:
  controllers: [2, 1]
  paths: [least-queue, round-robin, failover-only]
  digests: [true, false]
  model: [sas-7200, flash]
  mount: [3s, 0s]
  rate: [2/s, 10/s]
networks: {lan: 1Gbit/s, storage1: 1Gbit/s, storage2: 1Gbit/s}
sans:
  array:
    portals: [storage1, storage2]
    controllers: $controllers
    paths: $paths
    digests: $digests
    path-timeout: 4s
    disks: [{size: 10GiB, model: $model}]
    luns:
      own: {size: 1GiB, mount-time: $mount, unmount-time: $mount}
      common: {size: 1GiB, shared: true}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan, storage1, storage2]}
vms:
  db:
    node: node1
    memory: 1MiB
    disks: [{size: 16MiB, place: array/own}]
    guest: {io: [{writes: 50%, rate: $rate, depth: 4, span: 64KiB, flush-every: 4}]}
  web:
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: array/common, as: vhd}]
    guest: {io: [{writes: 50%, rate: 2/s, span: 128KiB, flush-every: 20}]}
end: {at: 15s}
expect: [db.state != paused, web.state != paused]
