# A write of a move that has failed is still on its way. The next host would fill the same file.
name: a host keeps its VM while a write to a closed file may land
extends: ../lone.yaml
timeline:
  - {at: 1s, move-storage: {vm: db, to: filer/vms, rate: 2Mbit/s}, as: first}
  - {at: 3100ms, fault: {link: node1/storage, delay: 50s, direction: from}}
  - {when: first.end, live-migrate: {vm: db, to: node2, storage: local}, as: away}
  - {when: away.end, move-storage: {vm: db, to: filer/vms}}
end: {at: 200s}
expect:
  - away.outcome == failed and db.state == running and db.ledger.missing == 0
