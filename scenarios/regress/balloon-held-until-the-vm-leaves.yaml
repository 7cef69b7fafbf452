# A long migration holds the balloon of its VM until the VM has left the host. The host has then withheld no memory.
name: balloon held until the VM leaves
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
  san: {rate: 1Gbit/s, delay: 2ms}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 2s
    disks: [{size: 8GiB, model: sas-15k, lazy-cache: true, iops: 300}]
    luns: {own: {size: 1GiB, mount-time: 300ms, unmount-time: 100ms}}
    max-burst: 4KiB
    paths: round-robin
nodes:
  h1..h2:
    memory: 16MiB
    nics: [lan, san]
    disks: [{size: 2GiB, model: flash, lazy-cache: true, iops: 300}]
  dr:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 2GiB, model: sas-7200, lazy-cache: true, iops: 300}]
vms:
  web:
    node: h1
    memory: 256KiB
    stop-action: save
    starts-with-node: true
    dynamic-memory: {minimum: 128KiB, maximum: 1MiB}
    disks: [{size: 2MiB, as: vhdx}, {size: 1MiB, as: vhdx, bus: scsi}, {size: 2068KiB, bus: scsi}]
    guest:
      demand: {size: 128KiB, phases: [{every: 8s, for: 3s, size: 512KiB}]}
      ledgers: [{records: 64, batch: 2, every: 1s}]
      io:
      - {size: 5632B, align: 512B, writes: 70%, rate: 2/s, burst: 4, depth: 8, fua: 20%, start: 1323008B}
      - {disk: 3, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, fua: 50%, depth: 4}
    replica: {to: dr, every: 30s, first-copy: done, as: vhdx}
policy: {threshold: 0s, rounds: 2, when-not-converging: abort}
timeline:
- {at: 2s, resize-disk: {vm: web, disk: 2, size: 2MiB}}
- {at: 3s, snapshot: web}
- {at: 5s, live-migrate: {vm: web, to: h2, storage: array/own}}
end: {at: 50s}
