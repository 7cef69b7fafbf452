# The source has given the VM away, so the end of its copy does not make the order a success. The VM arrives
# during the shutdown, and starts with its new node.
name: a target that shuts down refuses a power off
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
  h1..h2: {memory: 16MiB, nics: [lan, san], disks: [{size: 2GiB, model: flash, lazy-cache: true}]}
  dr: {memory: 16MiB, nics: [lan], disks: [{size: 2GiB, model: sas-7200, lazy-cache: true}]}
vms:
  web:
    node: h1
    memory: 256KiB
    stop-action: save
    starts-with-node: true
    disks: [{size: 2MiB, as: vhdx}, {size: 1MiB, as: vhdx, bus: scsi}]
    guest:
      ledgers:
      - {records: 64, batch: 2, every: 1s}
      - {disk: 2, start: 1MiB, records: 64, batch: 1, every: 1s}
    replica: {to: dr, every: 30s, first-copy: done, as: vhdx}
accept: [added-faults]
timeline:
- {at: 2s, resize-disk: {vm: web, disk: 2, size: 2MiB}}
- {at: 3s, snapshot: web}
- {at: 5s, live-migrate: {vm: web, to: h2, storage: array/own}}
- {at: 9s, shut-down: {machine: h2, for: 1s}}
- {call: {machine: "array/controller1", name: rt_store_put, in: "beat", task: "array", object: "array/*"}, nth: 12, fault: {machine: array/controller1, crash: true, for: 5s}, as: fuzz1}
- {call: {machine: "array/controller2", name: rt_store_put, in: "put", task: "iSCSI connection", object: "scsi/*"}, fault: {machine: array/controller2, crash: true, for: 1ms}, as: fuzz2}
- {at: 13342ms, power: {machine: web, do: power-off}, as: fuzz3, outcome: failed}
- {when: fuzz3.start, delay: 50ms, power: {machine: web, do: power-on}, as: fuzz3-undo, outcome: failed}
end: {at: 20s}
expect: [web.state == running, web.node == h2]
