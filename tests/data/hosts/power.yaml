# An order for power at each moment of a hand-over, and a reboot of either host before, in or after it.
# The two orders may defeat each other. tests/scripts/hosts.sh compares the outcome with the state of the VM.
vary:
  do: [power-off, power-on, pause]
  victim: [h1, h2]
  moment: [0s, 1ms, 2500us, 1s, 2003ms, 4500ms, 6s]
  crash: [move.step == disks, order.start, order.end]
networks: {lan: 1Gbit/s}
sans:
  array: {portals: [lan], disks: [{size: 1GiB, model: flash}], luns: {one: 64MiB}}
nodes:
  h1..h2: {memory: 16MiB, nics: [lan], disks: [1GiB]}
vms:
  db: {node: h1, memory: 256KiB, starts-with-node: true, disks: [{size: 1MiB, place: array/one}]}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: h2}, outcome: any, as: move}
  - {when: move.step == disks, delay: $moment, power: {machine: db, do: $do}, outcome: any, as: order}
  - {when: $crash, delay: 200us, fault: {machine: $victim, crash: true, for: 2s}}
  - {at: 60s, fault: {machine: [h1, h2], crash: true, for: 1s}}
end: {at: 90s}
accept: [still-down/db]
