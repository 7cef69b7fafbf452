# The guest confirms a record in each second. The branch has the state of 90 s, and far that of 0 s. The
# second failover brings those 90 records back, and the third loses them again.
name: what failovers in turn lose counts once
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
vms: {db: {guest: {ledgers: [{records: 256, batch: 1, every: 1s}]}}}
timeline:
  - {at: 100s, fault: {machine: office, crash: true}}
  - {at: 100s, fail-over: {vm: db, to: far, how: unplanned}, as: first}
  - {at: 120s, fault: {machine: far, crash: true, for: 30s}}
  - {at: 120s, fail-over: {vm: db, to: branch, how: unplanned}, as: second}
  - {at: 140s, fault: {machine: branch, crash: true}}
  - {at: 155s, fail-over: {vm: db, to: far, how: unplanned}, as: third}
end: {at: 3min}
expect:
  - first.lost-records >= 8 and first.lost-records <= 12
  - second.lost-records >= 8 and second.lost-records <= 12
  - third.lost-records >= 90 and third.lost-records <= 104
  - db.replica.lost-records == first.lost-records + second.lost-records + third.lost-records
