# stall: files.io.longest-stall wiki.io.longest-stall
# outcome: files.state
extends: clinic.yaml
timeline:
  - {at: 61s, fault: {machine: nas, crash: true, for: 75s}}
  - {at: 70s, live-migrate: {vm: sql, to: h3}, as: move}
end: {at: 240s}
