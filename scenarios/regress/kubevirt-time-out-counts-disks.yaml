# KubeVirt allows 150 s for each GiB of memory and moved disks together. The copy of the disks did not count, so this move succeeded.
name: KubeVirt's time-out counts the disks that move
networks: {lan: 20Mbit/s}
policy: kubevirt
nodes: {h1..h2: {memory: 8GiB, nics: [lan], disks: [100GiB]}}
vms: {app: {node: h1, memory: 64MiB, disks: [{size: 1GiB, used: 1GiB}]}}
timeline: [{at: 1s, live-migrate: {vm: app, to: h2, storage: local}, as: move}]
expect: [move.outcome == failed, app.node == h1, move.end == 301s +- 2%]
