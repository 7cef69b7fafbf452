# The guest is shutting down with its host, and waits for its disk. It has to stop when it is switched off.
name: a power-off does not wait for a guest that shuts down
networks:
  lan: {rate: 100Mbit/s, delay: 5ms}
  san2: {rate: 1Gbit/s, kind: sas}
sans:
  a-array:
    portals: [san2]
    link-down-timeout: 2s
    disks: [{size: 8GiB, model: flash, lazy-cache: true, iops: 300}]
    luns:
      other: {size: 256MiB, mount-time: 100ms, unmount-time: 100ms}
      one: 1GiB
      two: 1GiB
      vote: 512MiB
    digests: true
  b-array:
    portals: [san2]
    link-down-timeout: 2s
    disks: [{size: 8GiB, model: flash, lazy-cache: true, iops: 300}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
    keeps-reservations: false
    digests: true
nodes:
  a1: {memory: 16MiB, nics: [lan]}
  a2:
    memory: 16MiB
    nics: [lan]
    disks:
    - {size: 8GiB, model: nvme, keeps: prefix, lazy-cache: true, latency: 20ms}
    - {size: 8GiB, model: flash, lazy-cache: true, latency: 20ms}
  a3:
    memory: 16MiB
    nics: [lan, san2]
    disks:
    - {size: 8GiB, model: flash, lazy-cache: true, latency: 20ms}
    - {size: 8GiB, model: nvme, lazy-cache: true, latency: 20ms}
  b2: {memory: 16MiB, nics: [san2]}
clients:
  share: {nics: [lan]}
clusters:
  a:
    nodes: [a1, a2, a3]
    witness: share
    volumes:
      One:
        after-limit: restart
        after-full: resume
        maintenance: pause
        needs-coordinator: true
        pause-after: 3s
        backup-redirects: false
        size: 1GiB
        mirror: 2
    pool: {disks: a*/disk2, slab: 16MiB}
    isolation: 0s
    when-isolated: pause
    on-shutdown: wait
    quorum: dynamic
  b:
    nodes: [b2]
    witness: b-array/vote
    volumes:
      Two:
        lun: b-array/two
        after-limit: restart
        after-full: resume
        maintenance: pause
        pause-limit: 4s
        backup-redirects: false
        backup-saves: true
    isolation: 5s
    when-isolated: pause
    quorum: dynamic
vms:
  vm1:
    node: a2
    memory: 1MiB
    disks:
    - {size: 2MiB, as: vhd, bus: ide, place: a/One, used: 256KiB}
    - {size: 2MiB, as: vhd, bus: scsi, place: a/One, used: 1028KiB, class: compressible}
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 3s}]}
    cluster: a
  vm2:
    node: a3
    memory: 1MiB
    disks:
    - {size: 4MiB, as: fixed-vhdx, bus: scsi, place: a-array/other, used: 1028KiB, class: compressible}
    cluster: a
    replica: {to: b, every: 30s, points: 2, as: fixed-vhd, first-copy: {by: media, takes: 5s}}
thresholds: {cached-blocks: 1}
accept: [added-faults]
timeline:
- {at: 520ms, shut-down: {machine: a2, for: 6s}, as: story2, outcome: any}
- {at: 820ms, power: {machine: vm1, do: power-off}, as: story3}
- {call: {machine: "a3", name: rt_disk_submit, in: "run_on_disk", task: "replica", object: "read", after: "replica.status"}, fault: {machine: a3, crash: true, for: 1s}, as: fuzz1}
end: {at: 5s}
