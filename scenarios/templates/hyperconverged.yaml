# yaml-language-server: $schema=orrery.schema.json
# Four hosts with Storage Spaces Direct, and three questions
#
# Change this file until it describes your equipment, and run `orrery validate` on it.
# The files beside it each extend it with one question; `orrery test .` runs them all.
name: hyperconverged
scale: auto                          # a quick estimate, and the exact run if that cannot decide

networks:
  lan: {rate: 25Gbit/s, switches: 2, team: 2}
  smb1..smb2: {rate: 25Gbit/s, mtu: 9000B}   # equal, so the pool uses both

nodes:
  hv1..hv4:
    memory: 256GiB
    cores: 32
    nics: [lan, smb1, smb2]
    disks: [{size: 1.92TB, model: nvme, count: 4}]

clients:
  witness: {nics: [lan]}

clusters:
  prod:
    nodes: hv*
    version: 2025                    # with a version, a dead drive is rebuilt into the reserve
    witness: witness
    migration-networks: [smb1, smb2]
    pool: {disks: hv*/disk*}
    volumes:
      Volume1..Volume4: {size: 1536GiB, mirror: 3}   # leaves more than a drive a host in reserve

vms:
  app1..app12:
    cluster: prod
    memory: 8GiB
    nics: [lan]
    disks: [{size: 100GiB, used: 30GiB, place: prod/Volume1..Volume4, as: vhdx}]
    guest:
      dirty: 5MB/s
      io: [{size: 16KiB, rate: 100/s, writes: 40%, span: 10GiB}]
    failover: {boot-time: 45s}

end: {after-last: 30s}
expect:
  - each(app*.io.failed == 0)
