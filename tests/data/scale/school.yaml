# Mostly quiet VMs on an array and on shares. The worlds school-* add a timeline.
networks: {lan: {rate: 10Gbit/s, team: 2}, st: 25Gbit/s}
sans:
  box: {portals: [st], controllers: 2, takeover: 12s, disks: [{size: 8TB, iops: 30000, latency: 700us, throughput: 900MB/s}], luns: {a: 2TiB, b: 1TiB}}
file-servers:
  fs: {portals: [st], controllers: 2, takeover: 20s, disks: [{size: 2TB, model: flash-protected}], shares: {ca: {size: 700GiB, continuous: true}, soft: {size: 500GiB, protocol: nfs, mount: soft, timeout: 15s}}}
nodes:
  h1..h4: {memory: 20GiB, nics: [lan, st]}
  dr: {memory: 32GiB, nics: [lan], disks: [{size: 2TB, iops: 2000, latency: 3ms, throughput: 300MB/s}]}
clusters:
  c: {nodes: h*, version: 2016, volumes: {A: box/a, B: box/b}}
vms:
  mail: {cluster: c, node: h1, memory: 7GiB, disks: [{size: 24GiB, used: 12GiB, place: c/A}], guest: {dirty: 25MB/s, io: [{size: 32KiB, rate: 250/s, writes: 15%, depth: 6}]}, replica: {to: dr, every: 30s, first-copy: done}}
  pc1..pc4: {cluster: c, memory: 2500MiB, disks: [{size: 50GiB, used: 2GiB, place: c/B, as: vhdx}], guest: {io: [{rate: 2/s, writes: 20%}]}}
  bell: {cluster: c, node: h3, memory: 1GiB, disks: [{size: 8GiB, used: 1GiB, place: c/A}], guest: {io: [{rate: 5/min, writes: 30%}]}}
  cam: {cluster: c, node: h2, memory: 2GiB, disks: [{size: 40GiB, place: fs/ca}], guest: {io: [{size: 256KiB, rate: 12/s, writes: 100%, order: sequential}]}}
  lib: {cluster: c, node: h4, memory: 3GiB, disks: [{size: 6GiB, used: 4GiB, place: fs/soft}], guest: {io: [{rate: 40/min, writes: 10%}]}}
