# yaml-language-server: $schema=../../docs/orrery.schema.json
# An NFS server is away for an hour. On a hard mount the guest waits and loses nothing. On a soft
# mount its requests fail, and a real guest would make its file systems read-only.
name: an NFS server is away for an hour
networks: {lan: 1Gbit/s}
file-servers:
  nas:
    portals: [lan]
    disks: [{size: 100GiB, model: sas-7200}]
    shares:
      hard: {size: 10GiB, protocol: nfs}
      soft: {size: 10GiB, protocol: nfs, mount: soft}
nodes:
  host: {memory: 4GiB, nics: [lan]}
vms:
  patient:
    node: host
    memory: 16MiB
    disks: [{size: 1GiB, place: nas/hard}]
    guest: {ledgers: [{every: 1s, records: 256}]}
  hasty:
    node: host
    memory: 16MiB
    disks: [{size: 1GiB, place: nas/soft}]
    guest: {ledgers: [{every: 1s, records: 256}]}
timeline:
  - {at: 5s, fault: {machine: nas, crash: true, for: 1h}}
end: {at: 61min}
expect:
  - patient.io.failed == 0 and patient.io.pauses == 0 and patient.ledger.missing == 0
  - hasty.io.failed > 0
