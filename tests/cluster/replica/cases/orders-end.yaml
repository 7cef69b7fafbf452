name: a planned failover ends, whenever a site is lost or hangs for good
extends: ../base.yaml
vary:
  fault:
    - {machine: branch, crash: true}
    - {machine: branch, freeze: true}
    - {machine: [office, branch], crash: true}
    - {machine: [office, branch], freeze: true}
sweep: {fault: $fault, at: each record of replica.step}
vms: {db: {memory: 128KiB, disks: [1MiB, 2MiB], guest: {io: null}, replica: {first-copy: done}}}
timeline:
  - {at: 0s, fail-over: {vm: db, how: planned}, as: move}
end: {after-last: 0s, at-most: 8min}
expect: [move.duration < 7min]
accept: [early-end/db, still-down/db] # If both sites are gone for good, nothing can start db.
