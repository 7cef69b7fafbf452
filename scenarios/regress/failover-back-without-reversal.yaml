# Neither site sent to the other, so the primary never heard of the later life and both ran.
name: a primary that does not replicate back is cut off, and the VM is failed over home
networks: {lan: 1Gbit/s}
nodes:
  office: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  branch: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: office
    memory: 128KiB
    disks: [2MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 5s}]}
    replica: {to: branch, every: 30s}
timeline:
  - {at: 40s, fail-over: {vm: db, how: planned, reverse: false}}
  - {at: 60s, fault: {link: branch/lan, down: true, for: 60s}}
  - {at: 65s, fail-over: {vm: db, how: unplanned}, as: home}
  - {at: 4min, fail-over: {vm: db, how: unplanned}, as: probe} # refused if it runs elsewhere
  - {at: 5min, fail-over: {vm: db, how: cancel}}
end: {at: 6min}
expect:
  - home.outcome == succeeded and probe.outcome == succeeded
  - db.node == branch and db.state == running
