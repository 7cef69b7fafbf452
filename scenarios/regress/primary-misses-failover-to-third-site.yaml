# The middle site heard of the later life and kept it to itself, so the VM ran twice for good.
name: the primary is only cut off while the third site fails over
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  far: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [2MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}
    replica: {to: branch, every: 30s, first-copy: done, extend: {to: far, every: 5min}}
timeline:
  - {at: 60s, fault: {link: office/lan, down: true, for: 60s}}
  - {at: 65s, fail-over: {vm: db, to: far, how: unplanned}, as: second}
  - {at: 3min, fault: {link: far/lan, down: true, for: 2min}}
  - {at: 190s, fault: {machine: branch, crash: true, for: 5s}} # it must not forget
  - {at: 310s, fail-over: {vm: db, to: far, how: unplanned}, as: probe} # refused if it runs elsewhere
  - {at: 6min, fail-over: {vm: db, to: far, how: cancel}}
end: {at: 7min}
expect: [probe.outcome == succeeded, db.node == office and db.state == running]
