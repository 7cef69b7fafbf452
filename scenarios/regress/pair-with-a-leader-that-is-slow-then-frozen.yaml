# The leader of two nodes defends the witness over slow links and then freezes. That counts as two troubles.
name: pair with a leader that is slow then frozen
networks:
  san1: {rate: 100Mbit/s, delay: 500us}
sans:
  a-array:
    portals: [san1]
    path-timeout: 4s
    disks: [{size: 8GiB, model: nvme, atomic: 512B, keeps: none}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
nodes:
  a1: {memory: 16MiB, nics: [san1]}
  a4: {memory: 16MiB, nics: [san1]}
clusters:
  a:
    nodes: [a1, a4]
    witness: a-array/vote
    heartbeat: {interval: 500ms, threshold: 5}
    isolation: 0s
    version: 2016
    quorum: dynamic-nodes
vms:
  vm1: {node: a4, memory: 128KiB, cluster: a}
accept: [added-faults]
timeline:
- {at: 1s, fault: {link: "a1/*", delay: 500ms, for: 1s}, as: fuzz3}
- {at: 2.3s, fault: {machine: a1, freeze: true, for: 1s}, as: fuzz4}
end: {at: 5s}
