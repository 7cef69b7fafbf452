# A drain moves a VM, which then fails over to a host that is in no cluster. The return leaves it there.
name: return after a failover to another site
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
  san: 1Gbit/s
sans:
  array:
    portals: [san]
    path-timeout: 4s
    disks: [4GiB]
    luns: {vms: 512MiB, own: 256MiB, mine: 256MiB, vote: 512MiB}
nodes:
  hv1..hv2: {memory: 16MiB, nics: [lan, san]}
  branch: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: sas-7200}]}
clusters:
  shop: {nodes: hv*, witness: array/vote, heartbeat: 2s}
vms:
  books:
    cluster: shop
    memory: 256KiB
    disks: [{size: 2MiB, place: array/mine, as: part}]
    replica: {to: branch, every: 30s, over: lan, points: 2}
timeline:
- {at: 22s, drain: {node: hv1}, as: out}
- {at: 32s, return: {drain: out}}
- {at: 30s, fail-over: {vm: books, how: planned}}
end: {at: 50s}
expect:
- books.node == branch
