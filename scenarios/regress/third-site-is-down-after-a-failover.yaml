# Without reversal the new primary sends to the third site. The checkup must not demand a cycle while that is down.
name: the third site is down after a planned failover
networks: {lan: 1Gbit/s}
nodes:
  home: &host {memory: 16MiB, nics: [lan], disks: [256MiB]}
  near: *host
  far: *host
vms:
  db:
    node: home
    memory: 128KiB
    disks: [2MiB]
    guest: {io: [{writes: 50%, rate: 1/s}]}
    replica: {to: near, every: 30s, first-copy: done, extend: {to: far, every: 5min}}
timeline:
  - {at: 2s, fail-over: {vm: db, how: planned, reverse: false}}
  - {at: 310s, fault: {machine: far, crash: true}}
  - {at: 311s, checkup: {new-order: false}, as: look}
end: {after-last: 1s}
expect: [look.outcome == succeeded]
