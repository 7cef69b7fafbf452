# Three hosts with an array and a file server. The worlds clinic-* add a timeline.
networks: {lan: 10Gbit/s, sa: {rate: 10Gbit/s, mtu: 9000B}, sb: {rate: 10Gbit/s, mtu: 9000B}}
sans:
  array:
    portals: [sa, sb]
    controllers: 2
    disks: [{size: 4TB, iops: 12000, latency: 1200us, throughput: 600MB/s}]
    luns: {one: 900GiB, two: 700GiB, vote: 1GiB}
file-servers:
  nas:
    portals: [lan]
    disks: [{size: 3TB, iops: 3000, latency: 2500us, throughput: 350MB/s}]
    shares: {smb: {size: 800GiB}, nfs: {size: 800GiB, protocol: nfs}}
nodes:
  h1..h3: {memory: 48GiB, cores: 12, nics: [lan, sa, sb]}
clients:
  desk: {nics: [lan]}
clusters:
  c: {nodes: h*, version: 2019, witness: array/vote, volumes: {V1: array/one, V2: array/two}}
vms:
  sql:
    cluster: c
    node: h1
    memory: 10GiB
    nics: [lan]
    disks: [{size: 60GiB, used: 6GiB, place: c/V1, as: fixed-vhdx}]
    guest: {dirty: {rate: 40MB/s, working-set: 2GiB}, io: [{size: 8KiB, rate: 600/s, writes: 35%, depth: 8, span: 6GiB}]}
  files:
    cluster: c
    node: h2
    memory: 3GiB
    disks: [{size: 80GiB, used: 5GiB, place: nas/smb, as: vhdx}]
    guest: {io: [{size: 64KiB, rate: 25/s, writes: 20%, depth: 2, span: 5GiB}]}
  wiki:
    cluster: c
    node: h1
    memory: 1536MiB
    disks: [{size: 12GiB, used: 3GiB, place: nas/nfs}]
    guest: {dirty: 2MB/s, io: [{rate: 3/s, writes: 60%}]}
  dns:
    cluster: c
    node: h3
    memory: 1GiB
    disks: [{size: 20GiB, used: 2GiB, place: c/V2, as: vhdx}]
    guest: {io: [{rate: 20/min, writes: 50%}]}
  till:
    cluster: c
    node: h2
    memory: 5GiB
    disks: [{size: 10GiB, used: 2GiB, place: c/V1}]
    guest: {ledgers: [{every: 200ms}]}
