# The drain begins and ends while the node is being resumed, so the node rightly stays paused.
name: a drain overtakes a resume
networks:
  san2: {rate: 1Gbit/s, delay: 5ms}
sans:
  a-array:
    portals: [san2]
    path-timeout: 2s
    disks: [{size: 8GiB, model: nvme, lazy-cache: true, iops: 300}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
    paths: failover-only
    keeps-reservations: false
    digests: true
nodes:
  a1: {memory: 16MiB}
  a2: {memory: 16MiB, nics: [san2]}
clusters:
  a: {nodes: [a2], witness: a-array/vote, isolation: 0s, quorum: dynamic, clock-error: 200000ppm}
policy: qemu
accept: [added-faults]
timeline:
- {at: 11840ms, drain: {node: a2, method: quick}, as: story7}
- {at: 11.8s, resume-node: a2, as: fuzz2}
end: {at: 200s}
expect:
- story7.end < fuzz2.end
