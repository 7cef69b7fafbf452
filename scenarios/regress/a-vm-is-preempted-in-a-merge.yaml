# No node has room for the VM, so nobody can finish the merge. The oracle `orders` must not call that overdue.
name: a vm is preempted in a merge
networks:
  lan: {rate: 1Gbit/s, delay: 5us}
  san1: {rate: 1Gbit/s, kind: fibre-channel}
sans:
  a-array:
    portals: [san1]
    link-down-timeout: 4s
    disks: [{size: 8GiB, model: nvme, atomic: 512B, lazy-cache: true}]
    luns:
      other: {size: 256MiB, mount-time: 100ms, unmount-time: 1s}
      one: 1GiB
      two: 1GiB
      vote: 512MiB
    paths: failover-only
    keeps-reservations: false
nodes:
  a1: {memory: 8MiB, nics: [lan, san1]}
  a2: {memory: 8MiB, nics: [lan, san1]}
clusters:
  a:
    nodes: [a1, a2]
    witness: a-array/vote
    volumes:
      One:
        lun: a-array/one
        after-limit: restart
        after-full: resume
        maintenance: pause
        blank: false
        write-through: false
        backup-saves: true
        backup-redirects: false
    isolation: 5s
    version: 2012
    quorum: dynamic-nodes
    without-quorum: pause
vms:
  vm1:
    node: a1
    memory: 2MiB
    disks: [{size: 4MiB, as: part, bus: scsi, place: a-array/other}]
    cluster: a
  vm2:
    node: a2
    memory: 2MiB
    cluster: a
    failover:
      priority: high
      offline-action: turn-off
      anti-affinity: apart
      preferred-owners: [a2]
      failback: 3s
  vm3: {node: a2, memory: 2MiB, backup-service: false, cluster: a}
  vm4:
    node: a1
    memory: 2MiB
    cluster: a
    failover:
      priority: high
      offline-action: turn-off
      boot-time: 2s
      heartbeat-timeout: 5s
      anti-affinity: apart
  bystander: {cluster: "a", memory: 128KiB, disks: [{size: 1MiB, place: a-array/other, as: vhdx}]}
accept: [added-faults]
timeline:
- {at: 4540ms, snapshot: {vm: vm3, memory: true}, as: story5}
- {at: 5590ms, delete-snapshot: vm3, outcome: any}
- {at: 500ms, fault: {machine: a1, freeze: true, for: 20s}, as: fuzz1}
end: {at: 200s}
