# The store fails while a host settles its journal, and a new migration is stored meanwhile. It must not be taken for an
# old one.
name: migration begins before the journal is settled
networks: {storage: 1Gbit/s}
file-servers:
  filer: {portals: [storage], controllers: 1, disks: [1GiB], shares: {vms: {size: 256MiB}}}
nodes:
  node1..node3: {memory: 16MiB, nics: [storage]}
vms:
  db:
    node: node1
    memory: 128KiB
    starts-with-node: true
    disks: [{size: 2MiB, place: filer/vms}]
    guest: {ledgers: [{every: 1s, records: 64}]}
accept: [added-faults]
timeline:
- {at: 1s, quick-migrate: {vm: db, to: node2}, as: first}
- {when: first.end, live-migrate: {vm: db, to: node3}, as: second, outcome: failed}
- {when: second.end, delay: 1010ms, quick-migrate: {vm: db, to: node1}}
- {call: {machine: "node2", name: rt_vm_state_save, in: "send_state", task: "live-migration", after: "migration.step stop-copy"}, fault: {machine: node2, crash: true, for: 1s}, as: fuzz1}
- {call: {machine: "node2", name: rt_store_next, in: "migration_journal_next", task: "migration-service", object: "migration/"}, nth: 2, fault: {machine: node2, call-fails: true, for: 100ms}, as: fuzz2}
- {call: {machine: "node1", name: rt_read_bytes, in: "read_head", task: "share client", object: "port 445"}, nth: 43, fault: {machine: filer, crash: true, for: 1s}, as: fuzz3}
end: {at: 5s}
