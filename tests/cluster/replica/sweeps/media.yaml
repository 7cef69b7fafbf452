name: a fault at each step of an export and an import
extends: ../base.yaml
vary:
  - {fault: {machine: office, crash: true, for: 20s}}
  - {fault: {machine: branch, crash: true, for: 20s}}
  - {fault: {machine: [office, branch], crash: true, for: 20s}}
  - {fault: {machine: branch, freeze: true, for: 90s}}
  - {fault: {link: branch/line, down: true, for: 90s}}
  - {fault: {link: branch/line, duplicate: 30%, reorder: 30%, for: 20s}}
  - {fault: {disk: office/disk1, write-errors: 100%, for: 20s}}
  - {fault: {disk: branch/disk1, write-errors: 100%, for: 20s}}
  - {fault: {machine: [office, branch], clock-step: -3h}}
sweep: {fault: $fault, at: each record of replica.step}
vms: {db: {replica: {every: 15min, first-copy: {by: media, takes: 2min}}}}
# A VM outside a cluster stays off after a crash of its host.
timeline: [{at: 5min, power: {machine: db, do: power-on}}]
end: {at: 10min}
expect: [db.replica.state == replicating]
