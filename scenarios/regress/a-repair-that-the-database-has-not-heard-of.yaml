# The coordinator finishes the repair of a1/disk2 while its cluster service is dead. For the database a2/disk2 is still
# the only current copy, so it must not be replaced.
name: a repair that the database has not heard of
networks:
  lan: {rate: 100Mbit/s, delay: 5ms}
nodes:
  a1:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 8GiB, model: sas-7200}, {size: 8GiB, model: sas-15k, keeps: prefix}]
  a2:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 8GiB, model: nvme, keeps: prefix}, {size: 8GiB, model: sas-7200}]
    migration: {setup: 0s, clean-up: 1s}
clients:
  share: {nics: [lan]}
clusters:
  a:
    nodes: [a1, a2]
    witness: share
    volumes:
      One:
        after-limit: restart
        after-full: resume
        maintenance: pause
        write-through: false
        size: 1GiB
        mirror: 2
    pool: {disks: a*/disk2, slab: 16MiB}
    isolation: 5s
    version: 2008-r2
    when-isolated: run
    without-quorum: pause
vms:
  vm1:
    node: a1
    memory: 1MiB
    disks:
    - {size: 4MiB, place: a/One, parent: gold/base.vhd}
    - {size: 4MiB, as: vhdx, bus: scsi, place: a/One}
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 3s}]}
    cluster: a
timeline:
- {at: 10500ms, drain: {node: a1, method: quick}, as: story4}
- {at: 18500ms, return: {drain: story4}}
- {at: 21500ms, shut-down: {machine: a, for: 1s}, as: story7}
- {at: 21500ms, replace-disk: a1/disk2, as: story8}
- {at: 19s, fault: {machine: a1, freeze: true, for: 100s}, as: fuzz3}
- {at: 30s, fault: {machine: a2, service-crash: true, for: 10s}, as: fuzz5}
- {at: 34s, replace-disk: a2/disk2, as: fuzz8}
end: {at: 100s}
expect:
- fuzz8.outcome == refused
- vm1.state == running
