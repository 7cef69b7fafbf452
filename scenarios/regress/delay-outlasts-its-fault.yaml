# The oracle 'liveness' took the link for healthy while the delayed frames still held it up.
name: a short fault delays frames for a long time
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan, migration]}
policy: {like: qemu, threshold: 60ms, threshold-max: 400ms, threshold-every: 200ms}
vms:
  web:
    node: node1
    memory: 6MiB
    dirty-page-size: 64KiB
    nics: [lan]
    guest:
      writers:
      - {pages: 128KiB, spread: 4MiB, touch: 0/s, phases: [{every: 2s, for: 1s, touch: 500/s}]}
accept: [added-faults]
timeline:
- {at: 2s, live-migrate: {vm: web, to: node2}, as: move, outcome: failed}
- {when: move.step == resume, fault: {machine: node2, crash: true, for: 6s}, as: fuzz4}
- {at: 1s, snapshot: {vm: web, memory: false}, as: fuzz7}
- {when: fuzz7.end, apply-snapshot: web, as: fuzz7-undo}
- {at: 9s, fault: {link: node2/migration, delay: 10s, for: 800ms}, as: fuzz9}
end: {at: 40s}
expect: [web.state == running]
