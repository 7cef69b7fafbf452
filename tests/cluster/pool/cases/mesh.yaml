# Two cables between each two nodes, and no storage switch. One of them is pulled.
extends: ../life.yaml
networks: {a1..a6: 25Gbit/s, b1..b6: 25Gbit/s, smb1: null, smb2: null}
nodes:
  hv1..hv4: null
  hv1: {memory: 1GiB, nics: [lan, a1, a2, a3, b1, b2, b3], disks: [{size: 192MiB, model: nvme}]}
  hv2: {memory: 1GiB, nics: [lan, a1, a4, a5, b1, b4, b5], disks: [{size: 192MiB, model: nvme}]}
  hv3: {memory: 1GiB, nics: [lan, a2, a4, a6, b2, b4, b6], disks: [{size: 192MiB, model: nvme}]}
  hv4: {memory: 1GiB, nics: [lan, a3, a5, a6, b3, b5, b6], disks: [{size: 192MiB, model: nvme}]}
timeline: [{at: 5s, fault: {link: hv3/a6, down: true}}]
expect:
  - {always: each(prod/*.health == healthy)}
  - each(db*.io.longest-stall < 3s)
