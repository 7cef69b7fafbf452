extends: ../vault.yaml
name: no guest waits for a repository that has lost power, and the chain goes on afterwards
timeline:
  - {at: 1s, backup: {volume: office/Volume1, incremental: true, to: vault}, as: first}
  - {at: 5s, backup: {volume: office/Volume1, incremental: true, to: vault, changed: 90%, rate: 80Mbit/s}, as: broken}
  - {at: 7s, fault: {machine: vault, crash: true, for: 45s}}
  - {at: 8s, restore: {vm: db, from: first}, as: back}
  - {at: 55s, backup: {volume: office/Volume1, incremental: true, to: vault}, as: second}
end: {at: 60s}
expect:
  - first.kind == full and broken.outcome == failed and second.kind == incremental
  - back.outcome == refused and db.restarts == 0 and db.io.longest-stall < 2s
