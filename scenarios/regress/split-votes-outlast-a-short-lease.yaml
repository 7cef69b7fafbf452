# The leader dies and the votes are split, so the short leases end. That is what turn-off is for, and no false alarm.
name: a second election outlasts a short lease
networks:
  lan: {rate: 1Gbit/s, delay: 20ms}
nodes:
  node1..node4: {memory: 64MiB, nics: [lan]}
clusters:
  office:
    nodes: node*
    heartbeat: {threshold: 3}
    without-quorum: turn-off
    failover: {reboot-wait: 10s}
vms:
  web: {cluster: office, memory: 64KiB}
  bystander: {cluster: "office", memory: 128KiB}
seed: 477640
thresholds:
  log-entries: 2
  batch-transactions: 1
  volume-requests: 16
  cached-blocks: 2
  array-commands: 4
  unflushed-writes: 8
  pending-blocks: 1
  merge-pieces: 2
  move-copies: 4
  export-piece: 128KiB
  replica-buffer: 16KiB
  replica-request: 16KiB
  recovery-point: 40s
timeline:
  - {at: 1125ms, fault: {link: "node2/*", delay: 50ms, direction: both, for: 9502ms}}
  - {at: 2352ms, fault: {machine: node2, crash: true, for: 12391ms}}
end: {at: 20s}
expect: [bystander.state == running]
