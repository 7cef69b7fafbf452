# A fill goes on under other coordinators, and holds up no other drive's repair. A patch waits for it beyond its `wait`.
extends: ../small.yaml
nodes:
  hv4: {memory: 1GiB, nics: [lan], disks: [{size: 1GiB, model: nvme}]}
clusters:
  prod: {pool: {disks: hv*/disk*, slab: 256KiB, region: 64KiB, repair-rate: 200kB/s}, volumes: {V: {mirror: 3}}}
vms:
  db: {disks: [{size: 16MiB, used: 16MiB, place: prod/V, as: fixed-vhd}], guest: {io: [{writes: 50%, rate: 2/s}]}}
timeline:
  - {at: 2s, replace-disk: hv3/disk1}
  - {at: 5s, fault: {disk: hv4/disk1, dead: true, for: 3s}, as: away}
  - {at: 20s, patch: {cluster: prod, nodes: [hv4], reboot: 10s, wait: 5s}, as: night}
  - {at: 30s, every: 40s, times: 3, move-volume: {volume: prod/V, to: hv2}}
  - {at: 50s, every: 40s, times: 3, move-volume: {volume: prod/V, to: hv1}}
end: {at: 135s}
expect:
  - {within: 20s, after: away.end, holds: hv4/disk1.pool-state == current and hv3/disk1.pool-state == stale}
  - {within: 3s, after: away.start, holds: hv4/disk1.pool-state != current}
  - night.outcome == succeeded and prod/V.health == healthy and prod/V.repaired < 20MiB
