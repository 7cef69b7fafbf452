# A PC with the VMBus.
networks: {lan: 1Gbit/s}
nodes: {node1..node2: {cpu: intel/broadwell, memory: 256MiB, nics: [lan], disks: [1GiB]}}
vms:
  pc:
    node: node1
    memory: 4MiB
    nics: [lan]
    disks: [1MiB]
    guest: {machine: pc, board: hyper-v, nic: vmbus, disk-controller: vmbus, balloon-device: vmbus, heartbeat-timeout: 30s, boot: {program: watcher}}
timeline: [{at: 100ms, live-migrate: {vm: pc, to: node2, storage: local}}]
end: {at: 500ms}
