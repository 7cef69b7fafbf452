# For `orrery fuzz`: a PC that mostly sleeps between the interrupts of its timer.
name: live migrations of a PC guest
hard-guests: true
ranges:
  cpu: [intel/broadwell, intel/core2, amd/zen]
  clock: [50MHz, 1MHz]
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {cpu: $cpu, memory: 256MiB, nics: [lan]}
vms:
  pc:
    node: node1
    memory: 2MiB
    nics: [lan]
    guest: {machine: pc, clock: $clock, boot: {program: watcher, cmdline: tolerance=10000000}}
timeline:
  - {at: 1s, live-migrate: {vm: pc, to: node2}, as: move, outcome: succeeded}
  - {at: 2s, live-migrate: {vm: pc, to: node1}, as: back, outcome: succeeded}
end: {at: 3s}
expect: [pc.state != paused]
