# Writes that wait for a small buffer must not wait for a batch that only they could fill.
name: replica buffer smaller than a batch
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  hv1..hv2: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: flash}]}
vms:
  db:
    node: hv1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 1MiB, as: vhdx, bus: scsi, used: 68KiB}]
    guest:
      io:
      - {size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, start: 278528B, span: 272KiB, burst: 80, depth: 80, flush-every: 3}
    replica: {to: dr, every: 30s, points: 1, as: vhdx}
thresholds: {replica-buffer: 16KiB, disk-workers: 4}
timeline:
- {at: 1s, live-migrate: {vm: db, to: hv2, storage: local, policy: {disk-wait: 1s, silence-timeout: 3s}}}
end: {at: 5s}
expect:
- reaches: the buffer is full before its batch
- db.node == hv2 and db.io.longest-stall < 1s
