# The second controller fails to read the store just before it seizes the disks. The first one's late write must not land.
name: a takeover cannot read the store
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
- {call: {machine: array/controller1, name: rt_store_put, in: put}, nth: 1, delay: 50us, fault: {machine: array/controller1, freeze: true, for: 60s}}
- {at: 70s, fault: {machine: array/controller2, crash: true, for: 10s}}
- {call: {machine: array/controller2, name: rt_store_get, in: who_is_active, task: array}, nth: 8, fault: {machine: array/controller2, call-fails: true, for: 1us}}
end: {at: 150s}
expect: [shop/Data.takeovers == 0]
