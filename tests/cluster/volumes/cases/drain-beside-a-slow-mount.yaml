# A drain moves its VMs once the volume is mounted again, because a migration cannot wait so long for its disks.
extends: ../hand-over.yaml
clusters: {c: {volumes: {Lun: {mount-time: 15s}}}}
vms: {db: {node: n1}}
timeline: [{at: 5s, drain: n1, as: empty}]
expect: [empty.outcome == succeeded and empty.duration > 17s and db.away < 1s]
