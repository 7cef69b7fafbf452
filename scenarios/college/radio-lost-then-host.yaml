# The witness is in the main building, so hv2 alone has no quorum.
extends: campus.yaml
name: the radio link is lost, and then hv1 dies
timeline:
  - {at: 30s, fault: {line: radio, down: true, for: 10min}}
  - {at: 2min, fault: {machine: hv1, crash: true}}
end: {at: 20min}
expect:
  - annex.without-quorum > 8min
# The annex stays down, which is the answer.
accept: [still-down/BMS, still-down/CANTEEN, still-down/DC2, still-down/FINANCE, still-down/MIS-APP, still-down/MIS-SQL, still-down/PAYROLL, still-down/TIMETABLE, still-down/WSUS, still-down/annex/Volume1, still-down/annex/Volume2]
