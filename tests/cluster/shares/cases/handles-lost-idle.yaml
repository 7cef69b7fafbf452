name: a VM whose handles are lost is restarted at once, though its guest sends no request
extends: ../base.yaml
clusters:
  office: {share-pause-limit: 0s}
vms:
  db: {guest: {ledgers: [{every: 5min, records: 64}]}}
timeline:
  - {at: 1s, fault: {machine: filer, crash: true, for: 1s}}
end: {at: 30s}
expect:
  - db.restarts == 1 and db.state == running
