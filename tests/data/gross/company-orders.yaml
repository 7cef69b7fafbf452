# The company with a further VM, and an order for each service that it does not use otherwise.
extends: ../../../scenarios/templates/company.yaml
scale: 256
accept: [doubtful-estimate] # The test is about the checkup, and not about the figures of the estimate.
vms:
  lab:
    node: dr1
    memory: 2GiB
    dynamic-memory: {minimum: 1GiB, maximum: 8GiB}
    disks: [{size: 20GiB, used: 1GiB}]
    guest: {demand: 4GiB, io: [{rate: 5/s, writes: 40%}]}
timeline:
  - {at: 5s, snapshot: {vm: lab, memory: false}, as: take}
  - {when: take.end, delay: 5s, delete-snapshot: lab}
  - {at: 10s, move-storage: {vm: dc2, to: prod/Volume1, as: vhd}, as: convert}
  - {at: 20s, pause-node: hv3}
  - {at: 30s, checkup: {}}
end: {after-last: 5min, at-most: 24h}
expect: [convert.outcome == succeeded]
