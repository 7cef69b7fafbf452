# The first controller hangs while it stores a change of reservations, and goes on long after the takeover. Had it still
# written then, the next takeover would bring back keys that have been replaced since. Nor may it tell the nodes
# that the active controller stands by.
name: a controller that thaws stores no old reservations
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
- {call: {machine: array/controller1, name: rt_store_put, in: put}, nth: 1, fault: {machine: array/controller1, freeze: true, for: 60s}}
- {at: 70s, fault: {machine: array/controller2, crash: true, for: 10s}}
end: {at: 150s}
expect:
- shop/Data.takeovers == 0
