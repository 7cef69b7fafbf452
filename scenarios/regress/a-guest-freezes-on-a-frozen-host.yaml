# When the host thaws, its cores must not serve the guest, which still stands.
name: a guest freezes on a frozen host
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {cpu: intel/broadwell, memory: 256MiB, nics: [lan]}
vms:
  pc:
    node: node1
    memory: 2MiB
    guest: {machine: pc, clock: 1MHz, boot: {program: watcher, cmdline: tolerance=10000000}}
accept: [added-faults]
timeline:
- {at: 1s, live-migrate: {vm: pc, to: node2}, as: move}
- {at: 2s, live-migrate: {vm: pc, to: node1}, as: back}
- {when: back.step == pre-copy, fault: {machine: node2, freeze: true, for: 1s}, as: fuzz2}
- {when: back.step == pre-copy, fault: {machine: pc, freeze: true, for: 2s}, as: fuzz6}
end: {at: 5s}
