# For `orrery fuzz`: rounds that end early, long time-outs, bursts of writes and huge pages.
name: live migrations by QEMU's rule
hard-guests: true
networks: {lan: 1Gbit/s, migration: 100Mbit/s}
nodes:
  node1..node3: {memory: 256MiB, nics: [lan, migration], tcp: {send-buffer: 256KiB}}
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
timeline:
  - {at: 2s, live-migrate: {vm: web, to: node2}, as: move, outcome: succeeded}
  - {at: 6s, live-migrate: {vm: web, to: node3}, as: onward, outcome: succeeded}
end: {at: 10s}
expect: [web.state != paused]
