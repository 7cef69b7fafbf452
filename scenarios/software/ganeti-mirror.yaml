# If DRBD's connection is reset while the instance migrates, the source goes on acknowledging writes alone. Ganeti lets the
# migration complete, so the instance continues on a disk that lacks them. In the control the reset comes after the migration.
extends: ../templates/ganeti.yaml
name: Ganeti keeps what was written during a migration ($event)
vary:
  - event: reset-during
    for: 20s
    item: &migration {when: writes.start, delay: 1s, as: move, exec: {vm: master, run: gnt-instance migrate --force guest, timeout: 1min}}
    moment: guest.migration.step == pre-copy
  - {event: reset-after, for: 20s, item: *migration, moment: move.end}
vms:
  host1..host2: {guest: {healthy: null}}
timeline:
  - {when: $moment, fault: {connection: {from: host1, to: host2, port: 11001}, tcp-reset: true, for: 1ms}}
  - {when: $moment, fault: {connection: {from: host2, to: host1, port: 11001}, tcp-reset: true, for: 1ms}}
