# The target has yet to log in to the array again. The oracle `liveness` must allow for that.
name: a slow link heals just before a hand over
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
vms:
  web:
    node: h1
    memory: 256KiB
    stop-action: save
    starts-with-node: true
    disks: [{size: 1MiB, as: vhdx, bus: scsi}]
accept: [added-faults]
timeline:
- {at: 5s, live-migrate: {vm: web, to: h2, storage: array/own}}
- {at: 14s, quick-migrate: {vm: web, to: h3}, outcome: failed}
- {at: 11s, fault: {link: h3/san, delay: 10s, for: 3.1s}, as: fuzz2}
end: {at: 50s}
