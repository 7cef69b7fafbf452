name: nothing that is done to a VM which was left behind takes the LUN from one that runs
extends: ../worlds/one-owner.yaml
vary:
  meanwhile:
    nothing: {at: 3s, power: {machine: far, do: power-off}}
    reboot: {at: 3s, fault: {machine: h1, crash: true, for: 1s}}
    owner-hangs: {at: 5s, fault: {machine: h2, freeze: true, for: 25s}}
    owner-is-cut-off: {at: 5s, fault: {link: h2/san, down: true, for: 25s}}
  order:
    start: {at: 6s, power: {machine: idle, do: power-on}}
    resize: {at: 6s, resize-disk: {vm: idle, size: 2MiB}}
    snapshot: {at: 6s, snapshot: idle}
    move-away: {at: 6s, move-storage: {vm: idle, to: h1/disk1}}
    remove: {at: 6s, remove-disk: idle}
    move-there: {at: 6s, move-storage: {vm: far, to: array/vms}}
    migrate-there: {at: 6s, live-migrate: {vm: far, to: h1, storage: array/vms}}
timeline:
  - {at: 1s, quick-migrate: {vm: busy, to: h2}, as: move}
  - $meanwhile
  - $order
end: {at: 40s}
expect:
  - move.outcome == succeeded and idle.state != running
  - busy.state == running and busy.io.failed == 0 and busy.ledger.missing == 0
