# outcome: move3.outcome
# copy: move3.total-time
networks: {lan: 2500Mbit/s}
nodes:
  a: {memory: 24GiB, nics: [lan], disks: [{size: 1TB, model: flash}]}
  b: {memory: 15GiB, nics: [lan], disks: [{size: 1TB, iops: 900, latency: 4ms, throughput: 160MB/s}]}
vms:
  ci1..ci3:
    node: a
    memory: 4500MiB
    disks: [{size: 30GiB, used: 4GiB, as: vhdx}]
    guest: {dirty: 12MB/s, io: [{size: 128KiB, rate: 30/s, writes: 70%, order: sequential}]}
  old: {node: b, memory: 1200MiB, disks: [8GiB], guest: {io: [{rate: 6/s, writes: 10%}]}}
timeline:
  - {at: 4s, live-migrate: {vm: ci1..ci3, to: b, storage: local}, as: move1..move3}
  - {at: 50s, fault: {link: a/lan, down: true, for: 3s}}
end: {after-last: 10s}
