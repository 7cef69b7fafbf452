# The owner cannot reach its LUN. Attempts to fail back must not keep it from noticing that.
name: failback hides a lost LUN
networks:
  lan: {rate: 1Gbit/s, delay: 5us}
  san1: {rate: 1Gbit/s, delay: 5ms}
sans:
  a-array:
    portals: [san1]
    path-timeout: 2s
    disks: [{size: 8GiB, model: nvme}]
    luns:
      own: {size: 256MiB, mount-time: 1s, unmount-time: 100ms}
      one: 1GiB
      two: 1GiB
      vote: 512MiB
    controllers: 2
nodes:
  a1: {memory: 16MiB, nics: [lan, san1]}
  a2: {memory: 16MiB, nics: [lan, san1]}
clusters:
  a:
    nodes: [a1, a2]
    witness: a-array/vote
    heartbeat: {interval: 500ms, threshold: 5}
    isolation: 5s
    version: 2025
vms:
  vm2:
    node: a2
    memory: 128KiB
    disks: [{size: 2MiB, as: fixed-vhd, bus: scsi, place: a-array/own, used: 256KiB}]
    cluster: a
  vm3:
    node: a2
    memory: 128KiB
    disks: [{size: 4MiB, as: vhd, bus: scsi, place: a-array/own}]
    guest:
      io:
      - {writes: 70%, rate: 1/s, depth: 4, size: 4KiB, start: 960KiB, span: 240KiB, flush-every: 3}
    cluster: a
    failover: {priority: low, preferred-owners: [a2], failback: 3s}
accept: [added-faults]
timeline:
- {at: 10040ms, drain: {node: a1, method: quick}, as: story4}
- {at: 18040ms, return: {drain: story4}}
- {at: 17040ms, evict: a2, as: story5}
- {at: 25040ms, join: a2}
- {at: 20s, fault: {link: a1/san1, down: true, for: 250s}, as: fuzz2}
end: {at: 400s}
