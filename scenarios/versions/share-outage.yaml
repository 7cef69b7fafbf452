# yaml-language-server: $schema=../../docs/orrery.schema.json
# A node loses its way to an SMB share. Up to 2012 R2 its VM is restarted on another node after a
# minute. From 2016 on it is paused, for half an hour at most.
name: a share is out of reach for $away
extends: worlds/office.yaml
vary:
  - {version: 2012-r2, away: 40s, restarts: 0, end: 60s}
  - {version: 2012-r2, away: 2min, restarts: 1, end: 100s}
  - {version: 2016, away: 2min, restarts: 0, end: 140s}
  - {version: 2016, away: 33min, restarts: 1, end: 32min}
file-servers:
  filer: {portals: [storage], disks: [100GiB], shares: {vms: {size: 20GiB, continuous: true}}}
clusters:
  office: {version: $version}
vms:
  db:
    disks: [{size: 64MiB, place: filer/vms}]
    guest: {ledgers: [{every: 2s, records: 64}]}
timeline:
  - {at: 5s, fault: {link: node2/storage, down: true, for: $away}}
end: {at: $end}
expect:
  - db.restarts == $restarts and db.failovers == $restarts and db.state == running
  - db.io.failed == 0 and db.ledger.missing == 0
