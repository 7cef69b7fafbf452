# Each rack has half of the copies, also after a rebuild, so a whole one may fail (P12).
extends: ../life.yaml
nodes:
  hv1..hv4: null
  hv1..hv2: {rack: left, memory: 1GiB, nics: [lan, smb1, smb2], disks: [{size: 96MiB, model: nvme, count: 2}]}
  hv3..hv4: {rack: right, memory: 1GiB, nics: [lan, smb1, smb2], disks: [{size: 96MiB, model: nvme, count: 2}]}
clusters: {prod: {pool: {fault-domain: rack}, volumes: {A: {mirror: 4}}}}
timeline:
  - {at: 2s, fault: {disk: hv2/disk1, dead: true}}
  - {at: 30s, replace-disk: hv2/disk1}
  - {at: 50s, fault: {machine: hv3..hv4, crash: true}}
end: {at: 75s}
expect:
  - {always: each(prod/*.health != offline)}
  - prod/A.current-copies == 2 and prod/B.current-copies == 1 and each(db*.io.longest-stall < 15s)
