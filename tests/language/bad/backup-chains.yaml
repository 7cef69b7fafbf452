networks: {lan: 1Gbit/s, far: 1Gbit/s}
sans: {array: {portals: [lan], disks: [10GiB], luns: {vms: 2GiB}}}
nodes:
  n1: {memory: 1GiB, nics: [lan], disks: [1GiB]}
  bare: {memory: 1GiB, nics: [lan]}
  apart: {memory: 1GiB, nics: [far], disks: [1GiB]}
clusters: {c: {nodes: n1, volumes: {One: array/vms}}}
vms: {old: {node: bare, memory: 4MiB, migration: quick}}
timeline:
  - {at: 1s, backup: {volume: c/One, changed: 3%}}
  - {at: 1s, backup: {volume: c/One, incremental: true, snapshot: hardware}}
  - {at: 1s, backup: {volume: c/One, over: lan}}
  - {at: 1s, backup: {volume: c/One, to: bare}}
  - {at: 1s, backup: {volume: c/One, to: n1}}
  - {at: 1s, backup: {volume: c/One, to: apart}}
