# For Test-Cmdlets.ps1 and Test-Windows.ps1.
networks: {lan: 10Gbit/s, storage: 10Gbit/s}
sans:
  array: {portals: [storage], disks: [1TiB], luns: {a: 10GiB, b: 10GiB}}
nodes:
  hv1..hv3: {memory: 4GiB, cores: 4, nics: [lan, storage]}
  dr1: {memory: 4GiB, nics: [lan], disks: [100GiB]}
clients:
  files: {nics: [lan]}
clusters:
  prod: {nodes: hv*, version: 2019, witness: files, volumes: {Volume1: array/a, Volume2: array/b}}
vms:
  web:
    cluster: prod
    node: hv1
    memory: 16MiB
    vcpus: 2
    nics: [lan]
    disks: [{size: 64MiB, place: prod/Volume1}]
    failover: {offline-action: shut-down}
  db:
    label: SQL Server
    cluster: prod
    node: hv1
    memory: 16MiB
    disks: [{size: 64MiB, place: prod/Volume2}]
    replica: {to: dr1, every: 30s, first-copy: done}
  mail:
    cluster: prod
    node: hv1
    memory: 16MiB
    disks: [{size: 64MiB, place: prod/Volume2}]
    replica: {to: dr1, every: 30s, first-copy: {at: 1h}}
