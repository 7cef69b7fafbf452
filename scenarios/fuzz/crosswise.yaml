# For `orrery fuzz`: a cluster and a host keep replicas of each other's VMs, on LUNs and with test copies.
name: replication in both directions
hard-guests: true
ranges:
  first: {network: {by: network}, media: {by: media, takes: 5s}, backup: {by: backup, differs: 20%}}
  place: [shop/Data, array/own]
  format: [part, vhd]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}, san: 1Gbit/s, lab: 100Mbit/s}
sans:
  array: {portals: [san], path-timeout: 4s, disks: [4GiB], luns: {vms: 512MiB, own: 256MiB, mine: 256MiB, vote: 512MiB}}
nodes:
  hv1..hv2: {memory: 16MiB, nics: [lan, san, lab], replica: {max-transfers: 1}}
  branch: {memory: 16MiB, nics: [lan, lab], disks: [{size: 2GiB, model: sas-7200}]}
clusters:
  shop: {nodes: hv*, witness: array/vote, heartbeat: 2s, volumes: {Data: array/vms}}
vms:
  till:
    node: branch
    starts-with-node: true
    memory: 256KiB
    nics: [lan]
    disks: [{size: 2MiB, used: 128KiB, as: $format}, {size: 1MiB, replicate: false}]
    guest: {ledgers: [{records: 64, batch: 1, every: 4s}], io: [{disk: 2, writes: 100%, rate: 15/min, span: 32KiB}]}
    replica: {to: shop, place: $place, every: 30s, over: lan, first-copy: $first, as: $format, test-network: lab}
  books:
    cluster: shop
    memory: 256KiB
    disks: [{size: 2MiB, place: array/mine, as: $format}]
    guest: {ledgers: [{records: 64, batch: 1, every: 4s}]}
    failover: {offline-action: save}
    replica: {to: branch, every: 30s, over: lan, points: 2}
timeline:
  - {at: 20s, fail-over: {vm: till, how: test, for: 6s}, outcome: any} # the first copy may be incomplete
  - {at: 22s, drain: {node: hv1}, as: out, outcome: succeeded}
  - {at: 32s, return: {drain: out}, outcome: succeeded}
  - {at: 40s, fail-over: {vm: till, how: planned}, outcome: succeeded}
end: {at: 50s}
expect:
  - shop.quorum
  - till.ledger.missing == 0 and books.ledger.missing == 0
  - till.state != running or till.replica.age < 3min
  - books.state != running or books.replica.age < 3min
accept: [lost-storage/till] # Its second disk is not replicated, so the failover leaves it behind.
