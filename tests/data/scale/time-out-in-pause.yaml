# Two VMs return to one host at once. At the scale 32, the pause of vm4 waits for two time-outs of TCP.
seed: 8400472
timeline:
- at: 15s
  patch: {cluster: c, reboot: 14s, refill: true}
  as: order1
- at: 1s
  ping: {from: desk, to: vm1, every: 200ms}
  as: user
networks:
  lan: {rate: 1Gbit/s, switches: 2, team: 2}
nodes:
  hv1:
    memory: 8896MiB
    nics: [lan]
    migration: {transport: smb}
  hv2:
    memory: 8896MiB
    nics: [lan]
    migration: {transport: smb}
  hv3:
    memory: 8896MiB
    nics: [lan]
    migration: {transport: smb}
  hv4:
    memory: 8896MiB
    nics: [lan]
    migration: {transport: smb}
clients:
  desk:
    nics: [lan]
clusters:
  c:
    nodes: [hv1, hv2, hv3, hv4]
    witness: desk
    version: proxmox
    volumes:
      A: {lun: s/a, coordinator: hv1}
      B: {lun: s/b, coordinator: hv3}
sans:
  s:
    portals: [lan]
    controllers: 2
    disks:
    - {size: 2TiB, iops: 50000, latency: 500us, throughput: 1GB/s}
    luns: {a: 800GiB, b: 800GiB}
vms:
  vm1:
    node: hv1
    memory: 192MiB
    nics: [lan]
    disks:
    - {size: 65536MiB, used: 96MiB, as: vhdx, place: c/A}
    failover: {boot-time: 7s}
    guest:
      dirty: {rate: 1MB/s, working-set: 60MiB}
      io:
      - {size: 4KiB, depth: 16, writes: 100%, rate: 384/min, start: 32MiB, span: 7GiB}
    cluster: c
  vm2:
    node: hv2
    memory: 448MiB
    nics: [lan]
    disks:
    - {size: 65536MiB, used: 224MiB, as: fixed-vhdx, place: c/B}
    failover: {boot-time: 23s}
    guest:
      dirty: {rate: 12MB/s, working-set: 136MiB}
      io:
      - {size: 64KiB, depth: 1, writes: 50%, rate: 96/min, start: 65312MiB, span: 224MiB}
    cluster: c
  vm3:
    node: hv4
    memory: 512MiB
    nics: [lan]
    disks:
    - {size: 8192MiB, used: 64MiB, as: fixed-vhdx, place: c/A}
    failover: {boot-time: 18s}
    guest:
      io:
      - {size: 4KiB, depth: 1, writes: 100%, rate: 1153/min, start: 8128MiB, span: 64MiB}
    cluster: c
  vm4:
    node: hv2
    memory: 448MiB
    nics: [lan]
    disks:
    - {size: 65536MiB, used: 384MiB, as: vhd, place: c/B}
    failover: {boot-time: 6s}
    guest:
      dirty: {rate: 2MB/s, working-set: 155MiB}
      io:
      - {size: 64KiB, depth: 1, writes: 50%, rate: 192/min, start: 65152MiB, span: 384MiB, order: sequential}
    cluster: c
end: {when: order1.end, then: 0s, at-most: 8h}
expect: [vm4.away < 140ms]
