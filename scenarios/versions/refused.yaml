# yaml-language-server: $schema=../../docs/orrery.schema.json
# Windows Server 2008 R2 would refuse each of these settings. Orrery warns, and does as they say.
name: settings that the version does not have
networks: {lan: 1Gbit/s}
sites: {head: [node*, far, farther]}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan], migration: {max-per-pair: 2}}
  far: {memory: 1GiB, nics: [lan], disks: [10GiB]}
  farther: {memory: 1GiB, nics: [lan], disks: [10GiB]}
  old: {memory: 1GiB, nics: [lan], disks: [10GiB, 10GiB], version: 2008-r2}
clusters:
  office:
    nodes: node*
    version: 2008-r2
    quorum: dynamic
    heartbeat: {interval: 3s, threshold: 20}
    loses-ties: node2
    preferred-site: head
    isolation: 1min
vms:
  web: {cluster: office, memory: 16MiB, failover: {priority: high, affinity: shop, start-after: mail}}
  mail: {cluster: office, memory: 16MiB}
  files: {node: old, memory: 16MiB, disks: [{size: 16MiB, as: vhdx}]}
  db:
    node: old
    memory: 16MiB
    disks: [16MiB]
    replica: {to: far, every: 30s, points: 24, extend: {to: farther}}
timeline:
  - {at: 1s, move-storage: {vm: files, to: old/disk2}}
  - {at: 2s, live-migrate: {vm: files, to: far, storage: local}}
end: {at: 5s}
expect:
  - office.quorum and web.state == running
accept: [failed-order/live-migrate1]
