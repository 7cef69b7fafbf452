# The first controller has not noticed the takeover when the second hands back. It must not serve its old reservations.
name: a controller gets the disks back unawares
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], controllers: 2, disks: [2GiB], luns: {data: 128MiB}}
nodes:
  a1..a3: {memory: 32MiB, nics: [lan, san]}
clusters:
  shop: {nodes: [a1, a2, a3], volumes: {Data: {lun: array/data}}}
vms:
  db1..db3:
    cluster: shop
    memory: 256KiB
    disks: [{size: 2MiB, place: shop/Data}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
- {call: {machine: array/controller1, name: rt_store_put, in: beat}, nth: 10, fault: {machine: array/controller1, call-hangs: true, for: 80s}}
- {at: 20s, fault: {machine: a1, freeze: true, for: 40s}}
- {at: 59900ms, fault: {machine: array, fail-over: true}}
end: {at: 150s}
