# yaml-language-server: $schema=../../docs/orrery.schema.json
# One copy of a mirror misses writes, and then the node with the other is lost. The volume has to wait for it.
name: a volume that waits for its only current copy is no failure to recover
networks: {lan: 1Gbit/s, cluster: 1Gbit/s}
nodes:
  node1..node4:
    memory: 256MiB
    nics: [lan, cluster]
    disks: [{size: 256MiB, model: nvme}, {size: 256MiB, model: nvme}]
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 1MiB, region: 64KiB, repair-rate: 100MB/s}
    volumes:
      Volume1:
        size: 96MiB
        mirror: 2
        blank: false
        pause-after: 3s
        pause-limit: 3s
        write-through: false
    failover: {reboot-wait: 10s}
    spread-volumes: false
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: office/Volume1, as: vhd, used: 68KiB}]
    guest:
      ledgers: [{every: 1s, records: 64}]
      io:
      - {size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, start: 278528B, burst: 80, depth: 80}
  db2:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: office/Volume1, as: vhd, used: 68KiB}]
    guest: {io: [{writes: 50%, rate: 1/s, span: 32KiB, size: 28KiB, burst: 80, depth: 80}]}
  bystander:
    cluster: "office"
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB, as: vhd}]
    guest: {io: [{writes: 50%, rate: 1/s, flush-every: 4, size: 28KiB, burst: 80, depth: 80}]}
seed: 701227
thresholds:
  log-entries: 8
  batch-transactions: 2
  volume-requests: 4
  array-commands: 4
  unflushed-writes: 8
  move-copies: 2
  export-piece: 128KiB
  replica-buffer: 16KiB
  replica-request: 64KiB
  recovery-point: 10s
accept: [added-faults]
timeline:
- {at: 8s, backup: {volume: office/Volume1, rate: 16Mbit/s}}
- {call: {machine: "node4", name: rt_disk_submit, in: "submit", task: "pool session", object: "write"}, nth: 77, fault: {machine: node4, call-fails: true, for: 12s}, as: fuzz1}
- {call: {machine: "node1", name: rt_wait, in: "db_commit", task: "pool keeper", after: "mirror.health"}, nth: 5, delay: 100us, fault: {machine: node1, crash: true, for: 130s}, as: fuzz2}
end: {at: 246s}
