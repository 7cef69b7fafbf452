# yaml-language-server: $schema=../../docs/orrery.schema.json
# The job has backed web up by 21:59:40, and locks db until 22:00:20. The HA manager tries again every 10 s.
name: a drain waits for the lock of a backup job
extends: worlds/lab.yaml
window-start: '22:00'
window-date: '2027-03-09'
clusters:
  lab:
    backup-jobs:
      - {schedule: 'mon..fri 21:59', vms: [web, db, dns], time-per-vm: 40s}
timeline:
  - {at: 5s, drain: pve3, as: empty}
end: {at: 40s}
expect:
  - empty.outcome == succeeded and empty-web.total-time < 8s
  - empty-db.total-time > 26s and empty-db.total-time < 28s
