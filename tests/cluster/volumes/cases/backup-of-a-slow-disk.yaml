# Requests of guests and changes of files are under way at every step of a backup.
name: a backup waits for the writes that it meets, and they wait for it
extends: ../base.yaml
vary:
  redirects: [true, false]
  order:
    whole: {volume: office/Volume1, snapshot-time: 1s}
    failing: {volume: office/Volume1, snapshot-time: 1s, fails-after: 1MiB}
clusters: {office: {volumes: {Volume1: {backup-redirects: $redirects}}}}
vms:
  db:
    disks: [{size: 16MiB, place: office/Volume1, used: 8MiB}]
    guest: {io: [{depth: 8, writes: 100%, rate: 50/s, start: 8MiB}]}
timeline:
  - {at: 500ms, fault: {disk: array/disk1, latency: 30ms}}
  - {at: 900ms, every: 40ms, times: 2, put-file: {volume: office/Volume1, path: a.iso, size: 1MiB}}
  - {at: 1s, backup: $order, as: nightly, outcome: any}
  - {at: 1010ms, put-file: {volume: office/Volume1, path: b.iso, size: 1MiB}}
  - {at: 1500ms, put-file: {volume: office/Volume1, path: c.iso, size: 1MiB}}
end: {at: 5s}
expect:
  - nightly.end < 5s and db.io.failed == 0
