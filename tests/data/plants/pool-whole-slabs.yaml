# A drive misses writes to regions that are repaired as a whole.
extends: ../../cluster/volumes/hand-over.yaml
clusters: {c: {pool: {disks: n*/disk1, slab: 16MiB, region: 16MiB}}}
vms: {db: {disks: [{size: 32MiB, place: c/Mirror}]}}
timeline: [{at: 5s, shut-down: {machine: n3, for: 5s}}]
