name: past half of all disks together the log is given up
extends: ../base.yaml
timeline: [{at: 1min, fault: {link: branch/line, down: true, for: 2h}, as: cut}]
end: {when: cut.end, then: 5min, at-most: 3h}
expect:
  - {within: 2min, after: cut.start, holds: db.replica.health == critical}
  - {within: 80min, after: cut.start, holds: db.replica.state == resync-required}
  - db.replica.log.max > 64MiB and db.replica.log.max < 65MiB and db.replica.resyncs == 1
  - db.replica.state == replicating and db.replica.resync.sent < 2MiB
  - db.replica.health == warning and db.io.longest-stall < 50ms
accept: [missing-input/db/used]
