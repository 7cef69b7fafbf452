# The unplanned failover waits for a frozen node. Meanwhile the planned one makes its site the primary, which must not
# take the VM back from itself.
name: a planned failover overtakes an unplanned one
networks:
  san1: {rate: 1Gbit/s, delay: 5ms}
  san2: {rate: 100Mbit/s, delay: 5us}
sans:
  b-array:
    portals: [san1]
    path-timeout: 2s
    disks: [{size: 8GiB, model: sas-7200, keeps: none}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
nodes:
  a2:
    memory: 16MiB
    nics: [san1, san2]
    disks:
    - {size: 8GiB, model: sas-15k, keeps: prefix}
    - {size: 8GiB, model: sas-7200, lazy-cache: true}
  a3: {memory: 16MiB, nics: [san1, san2]}
  a4:
    memory: 16MiB
    nics: [san2]
    disks:
    - {size: 8GiB, model: sas-15k, lazy-cache: true, keeps: prefix}
    - {size: 8GiB, model: nvme, lazy-cache: true}
  b2: {memory: 16MiB, nics: [san1]}
clusters:
  a:
    nodes: [a2, a3, a4]
    witness: none
    volumes:
      One:
        after-limit: restart
        after-full: resume
        maintenance: pause
        size: 1GiB
        mirror: 2
    pool: {disks: a*/disk2, slab: 16MiB, region: 64KiB}
    isolation: 0s
    version: 2012
    quorum: static
    on-shutdown: save
  b:
    nodes: [b2]
    witness: b-array/vote
    volumes:
      Two:
        lun: b-array/two
        after-limit: restart
        after-full: resume
        maintenance: pause
        backup-saves: true
    isolation: 0s
    version: 2012
vms:
  vm2:
    node: a2
    memory: 128KiB
    disks:
    - {size: 2MiB, as: fixed-vhd, bus: ide, place: a/One, used: 256KiB}
    - {size: 2MiB, as: fixed-vhdx, bus: scsi, place: a/One, replicate: false}
    - {size: 2MiB, as: part, bus: scsi, place: a/One}
    guest: {ledgers: [{disk: 3, records: 64, batch: 2, every: 3s}]}
    cluster: a
    replica: {to: b, points: 0, as: vhd}
accept: [added-faults]
timeline:
- {at: 16040ms, power: {machine: vm2, do: power-off}, as: story7}
- {at: 17040ms, fail-over: {vm: vm2, how: unplanned}}
- {at: 23040ms, fail-over: {vm: vm2, how: planned}, as: story9}
- {at: 15.2s, fault: {machine: a3, freeze: true, for: 9s}, as: fuzz2}
end: {at: 50s}
expect:
- fail-over1.outcome == refused and story9.outcome == succeeded
