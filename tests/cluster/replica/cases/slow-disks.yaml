# Writes of the guest overlap each other, and some are under way at every change of roles.
name: failovers wait for the writes that are under way
extends: ../base.yaml
vms:
  db:
    failover: {boot-time: 0s}
    guest:
      io:
        - {size: 128KiB, depth: 2, writes: 100%, rate: 1/s, span: 128KiB}
        - {size: 4KiB, depth: 4, writes: 100%, rate: 8/s, span: 128KiB}
timeline:
  - {at: 10s, fault: {disk: "*/disk1", latency: 300ms}}
  - {at: 40s, fail-over: {vm: db, how: planned}, as: away}
  - {at: 80s, fault: {link: branch/line, down: true, for: 40s}}
  - {at: 85s, fail-over: {vm: db, how: unplanned}, as: forced}
  - {at: 100s, fail-over: {vm: db, how: cancel}, as: back}
end: {at: 3min}
expect:
  - away.outcome == succeeded and forced.outcome == succeeded and back.outcome == succeeded
  - db.state == running and db.ledger.damaged == 0
  # After the cancellation the instance counts again that has run on at the branch.
  - db.away < 30s
accept: [missing-input/db/used]
