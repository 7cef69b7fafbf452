name: a LUN does not leave a replica that lies on it
extends: ../worlds/one-owner.yaml
vms:
  far: {replica: {to: h1, every: 30s, place: array/vms}}
timeline:
  - {at: 2s, live-migrate: {vm: busy, to: h2}, as: live}
  - {at: 3s, quick-migrate: {vm: busy, to: h2}, as: quick}
  - {at: 4s, live-migrate: {vm: busy, to: h2, storage: local}, as: with-disks}
end: {at: 70s}
expect:
  - live.outcome == refused and quick.outcome == refused and with-disks.outcome == succeeded
  - busy.io.failed == 0 and far.replica.health == normal
