# For `orrery fuzz`: a large disk that is nearly empty. Its guest writes across the borders of blocks and of pages of
# tables, and beyond what 32 bits can count.
name: a large dynamic disk grows, and its host reboots
hard-guests: true
ranges:
  format: [vhdx, vhd, fixed-vhdx, fixed-vhd]
  size: [17GiB, 300GiB]
  atomic: [4KiB, 512B]
  keeps: [subset, none]
nodes:
  node1: {memory: 16MiB, disks: [{size: 1TiB, model: flash, lazy-cache: true, atomic: $atomic, keeps: $keeps}]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: $size, as: $format, bus: scsi}]
    guest:
      io:
        - {writes: 80%, size: 12KiB, rate: 2/s, depth: 4, burst: 2, flush-every: 3, start: 8184MiB}
        - {writes: 80%, size: 1536B, align: 512B, rate: 4/s, start: 32760KiB, span: 16KiB}
      ledgers:
        - {start: 4194176KiB, records: 64, batch: 16, every: 1s}
timeline:
  - {at: 3s, resize-disk: {vm: db, size: 320GiB}, outcome: succeeded}
  - {at: 5s, shut-down: {machine: node1, for: 1s}, outcome: succeeded}
end: {at: 8s}
expect: [db.ledger.missing == 0 and db.ledger.damaged == 0]
