# At its start, InfluxDB 1.6.7 cuts a broken record off its log, but goes on writing at the old end. That leaves a gap of zeros.
# The next start cuts the log at the gap, and so discards all that was acknowledged in between.
# Here a full disk breaks the record. In the control, the write fails before its first byte.
extends: influxdb-series.yaml
name: InfluxDB keeps what it acknowledges after a broken record
vary:
  files: {unsynced: null}
  error: [short-write, ENOSPC]
timeline:
  - {when: cut.end and db.ready, delay: 500ms, as: full, fault: {machine: db, call-fails: true, calls: write, files: "*.wal", error: $error, for: 300ms}}
  - {when: full.end, as: restart, fault: {machine: db, kill: true, for: 1ms}}
  - {when: restart.end, delay: 2s, fault: {machine: db, kill: true, for: 1ms}}
