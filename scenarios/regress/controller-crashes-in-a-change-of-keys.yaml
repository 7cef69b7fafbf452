# The holder's new key is stored just before the controller crashes. When that node later
# unregisters, no reservation is lost.
name: controller crashes in a change of keys
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
  san: {rate: 1Gbit/s, delay: 2ms}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 2s
    disks: [{size: 8GiB, model: sas-15k, lazy-cache: true}]
    luns: {own: {size: 1GiB, mount-time: 300ms, unmount-time: 100ms}}
nodes:
  h1..h3: {memory: 16MiB, nics: [lan, san], disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: sas-7200, lazy-cache: true}]}
vms:
  web:
    node: h1
    memory: 256KiB
    stop-action: save
    starts-with-node: true
    disks: [{size: 2MiB, as: vhdx}, {size: 1MiB, as: vhdx, bus: scsi}]
    replica: {to: dr, every: 30s, first-copy: done, as: vhdx}
timeline:
- {at: 2s, resize-disk: {vm: web, disk: 2, size: 2MiB}}
- {at: 5s, live-migrate: {vm: web, to: h2, storage: array/own}}
- {at: 14s, quick-migrate: {vm: web, to: h3}}
- {call: {machine: "array/controller1", name: rt_store_remove, in: "scsi_reservations_store", task: "iSCSI worker", object: "mirror/scsi/*"}, nth: 3, fault: {machine: array/controller1, crash: true, for: 100ms}, as: step1}
- {call: {machine: "h2", name: rt_connect, in: "try_portal", task: "iSCSI reader", object: "port 3260"}, fault: {machine: h2, call-fails: true, for: 10s}, as: step2}
end: {at: 50s}
