# A drain whose VMs have all moved still fails if its node loses power with a volume.
extends: ../hand-over.yaml
vms: {db: {node: n1}}
timeline:
  - {at: 3s, backup: {volume: c/Lun, rate: 200kB/s}}
  - {at: 5s, drain: n1, as: empty}
  - {at: 15s, fault: {machine: n1, crash: true}}
expect: [empty.moved == 1 and empty.outcome == failed]
