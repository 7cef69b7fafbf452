# The program checks each of its pages, and ends with 1 if one is stale.
name: a PC moves by post-copy, with nested and with shadow paging
vary:
  cpu: [intel/broadwell, intel/core2]
  after: [1ms, 50ms]
policy: {threshold: 0s, post-copy-after: $after}
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {cpu: $cpu, memory: 1GiB, nics: [lan], tcp: {send-buffer: 128KiB}}
vms:
  worker:
    node: node1
    memory: 16MiB
    nics: [lan]
    guest: {machine: pc, clock: 50MHz, boot: {program: checker, cmdline: pages=200 sweeps=12}}
timeline:
  - {at: 300ms, live-migrate: {vm: worker, to: node2}, as: there}
  - {when: there.end, delay: 200ms, live-migrate: {vm: worker, to: node1}, as: back}
  - {when: back.step == post-copy, fault: {link: node2/lan, down: true, for: 8s}}
  - {at: 0s, console: {vm: worker, wait-for: sweep 12}}
expect:
  - worker.exit-value == 0 and back.outcome == succeeded
  - there.post-copy.waits > 0 and back.downtime > 7s
