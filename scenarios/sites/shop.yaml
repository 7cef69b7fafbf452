# yaml-language-server: $schema=../../docs/orrery.schema.json
# Two nodes in a shop's back room, and two branches in a row: the far one is reached through the near one.
# The near branch has the witness, the far one a replica and a mobile line for emergencies.
name: a shop with two branches
sites:
  shop: [hv*, nas]
  near: [share]
  far: [spare, till]
networks:
  lan: {rate: 1Gbit/s, switches: 2, team: 2}
  storage: 1Gbit/s
  near-lan: 1Gbit/s
  far-lan: 1Gbit/s
lines:
  dsl1: {between: [lan, near-lan], rate: 40Mbit/s, delay: 10ms}
  dsl2: {between: [near-lan, far-lan], rate: 16Mbit/s, delay: 12ms}
  mobile: {between: [lan, far-lan], rate: 5Mbit/s, delay: 40ms, detect: 10s}
sans:
  nas: {portals: [storage], disks: [2TiB], luns: {vms: 500GiB}}
nodes:
  hv1..hv2: {memory: 4GiB, nics: [lan, storage]}
  spare: {memory: 4GiB, nics: [far-lan], disks: [1TiB]}
clients:
  share: {nics: [near-lan]}
  till: {nics: [far-lan]}
clusters:
  pair: {nodes: hv*, witness: share, version: 2012-r2, volumes: {Volume1: nas/vms}}
vms:
  erp:
    cluster: pair
    node: hv1
    memory: 64MiB
    nics: [lan]
    disks: [{size: 1GiB, place: pair/Volume1, used: 0B}]
    guest: {ledgers: [{batch: 2, every: 1s}]}
    replica: {to: spare, every: 30s, nics: {lan: far-lan}}
timeline:
  - {at: 0s, ping: {from: till, to: erp, every: 1s, count: 80}, as: sales}
  - {at: 10s, fault: {switch: lan/1, crash: true, for: 10s}}
  - {at: 30s, fault: {site: near, crash: true, for: 40s}, as: blackout}
  - {at: 90s, fault: {machine: hv1, crash: true}, as: plug}
  - {at: 3min, fault: {site: shop, crash: true}}
  - {at: 4min, fail-over: {vm: erp, to: replica, how: unplanned}, as: rescue}
expect:
  - sales.longest-gap < 5s
  - mobile.bytes > 0B
  - {within: 30s, after: plug.start, holds: erp.node == hv2}
  - rescue.outcome == succeeded and rescue.lost < 1min
