name: a reboot loses the handles of a share that is not continuously available
extends: ../base.yaml
vary:
  - {limit: 30min, restarts: 0}
  - {limit: 0s, restarts: 1}
clusters:
  office: {share-pause-limit: $limit}
timeline:
  - {at: 1s, fault: {machine: filer, crash: true, for: 1s}}
end: {at: 30s}
expect:
  - db.io.lost-handles == 1 and db.restarts == $restarts
  - db.state == running and db.ledger.missing == 0
