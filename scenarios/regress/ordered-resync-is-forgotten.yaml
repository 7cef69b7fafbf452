# The order had succeeded, but only the memory of the node knew of it.
name: the primary is rebooted before a manual resynchronisation can begin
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
    replica: {to: branch, every: 30s, resync: manual}
timeline:
  - {at: 40s, fault: {link: branch/lan, down: true, for: 30s}}
  - {at: 41s, replicate: {vm: db, do: resync}, as: order}
  - {at: 45s, shut-down: {machine: office, for: 5s}}
end: {at: 3min}
expect: [order.outcome == succeeded and db.replica.state == replicating]
accept: [still-down/db]
