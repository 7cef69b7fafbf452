extends: ../vault.yaml
name: a backup is a full one once after a node has lost its list of changes
timeline:
  - {at: 1s, backup: {volume: office/Volume1, incremental: true, to: vault, changed: 10%}, as: first}
  - {at: 16s, fault: {machine: node2, crash: true, for: 1s}}
  - {at: 20s, backup: {volume: office/Volume1, incremental: true, to: vault}, as: second}
  - {at: 26s, backup: {volume: office/Volume1, incremental: true, to: vault}, as: third}
expect:
  - first.kind == incremental and second.kind == full and third.kind == incremental
