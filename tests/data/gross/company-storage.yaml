# The company with a pool and a file server. A drive is away for a while, and a controller dies.
extends: ../../../scenarios/templates/company.yaml
scale: 256
accept: [doubtful-estimate] # The test is about the checkup, and not about the figures of the estimate.
file-servers:
  filer: {portals: [iscsi-a], controllers: 2, disks: [{size: 1TiB, model: flash}], shares: {vms: 500GiB}}
nodes:
  hv1..hv3: {disks: [{size: 1TiB, model: nvme}]}
clusters:
  prod:
    pool: {disks: hv*/disk1}
    volumes: {Mirror: {size: 500GiB, mirror: 2}}
vms:
  wiki: {cluster: prod, memory: 4GiB, disks: [{size: 50GiB, place: prod/Mirror}], guest: {io: [{rate: 10/s, writes: 100%}]}}
  scans: {cluster: prod, memory: 4GiB, disks: [{size: 50GiB, place: filer/vms}], guest: {io: [{rate: 10/s, writes: 40%}]}}
timeline:
  - {at: 10s, fault: {disk: hv2/disk1, dead: true, for: 20s}}
  - {at: 40s, fault: {machine: filer/controller1, crash: true}}
  - {at: 41s, checkup: {}}
end: {after-last: 1s, at-most: 24h}
