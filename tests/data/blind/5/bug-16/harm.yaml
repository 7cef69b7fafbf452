networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
file-servers:
  filer: {portals: [st], disks: [2GiB], shares: {a: {size: 256MiB, continuous: true}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: filer/a}], guest: {ledgers: [{records: 1024, batch: 2, every: 500ms}]}}
timeline:
  - {at: 5s, fault: {machine: filer, crash: true, for: 2s}}
  - {call: {machine: filer/controller1, name: rt_store_next}, nth: 2, fault: {machine: filer/controller1, call-fails: true, for: 100ms}}
  - {at: 20s, power: {machine: db, do: reboot}}
end: {at: 100s}
expect:
  - db.state == running
  - db.ledger.missing == 0 and db.ledger.damaged == 0
  - db.io.failed == 0
