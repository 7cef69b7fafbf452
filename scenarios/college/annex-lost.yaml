# How many writes are lost with the building?
extends: campus.yaml
name: the annex loses power for good, and the replicas take over
timeline:
  - {at: 12min, fault: {site: annex-site, crash: true}}
  - {at: 17min, fail-over: {vm: MIS-SQL, to: replica, how: unplanned}, as: rescue}
  - {at: 17min, fail-over: {vm: FINANCE, to: replica, how: unplanned}}
  - {when: rescue.end, fail-over: {vm: MIS-APP, to: replica, how: unplanned}}
end: {at: 20min}
expect:
  - rescue.lost < 10min
# These VMs have no replica, and are given up with the volumes of the annex.
accept: [still-down/BMS, still-down/CANTEEN, still-down/DC2, still-down/PAYROLL, still-down/TIMETABLE, still-down/WSUS, still-down/annex/Volume1, still-down/annex/Volume2]
