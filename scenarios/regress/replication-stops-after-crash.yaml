# A target that had just stored that it owns the VM did not act for its replica after the reboot,
# and the health stayed "normal". A source that is lost before it decides leaves the VM to the
# administrator; then the health has to say so.
name: either end of a migration loses power at each step of the hand-over
vary:
  lost: {target: n2, source: n1}
networks: {lan: 1Gbit/s}
nodes:
  n1..n2: {memory: 32MiB, nics: [lan], disks: [1GiB]}
  far: {memory: 32MiB, nics: [lan], disks: [1GiB]}
vms:
  db:
    node: n1
    memory: 256KiB
    disks: [4MiB]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}]}
    replica: {to: far, every: 30s}
timeline:
  - {at: 40.5s, live-migrate: {vm: db, to: n2, storage: local}, as: move}
sweep: {fault: {machine: $lost, crash: true, for: 5s}, at: each record of migration.handover}
end: {at: 3min}
expect:
  - move.outcome != succeeded or db.replica.age < 1min
  - db.replica.age < 1min or db.replica.health != normal
accept: [still-down/db]
