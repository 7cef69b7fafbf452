# More harm than fits on a screen: a report must still name every VM that had any.
networks: {lan: 10Gbit/s, a: 10Gbit/s, b: 10Gbit/s}
sans: {array: {portals: [a, b], disks: [100GiB], luns: {vms: 50GiB}}}
nodes:
  hv1..hv4: {memory: 1GiB, nics: [lan, a, b]}
  lone: {memory: 1GiB, nics: [lan], disks: [1GiB, 1GiB]}
  far: {memory: 1GiB, nics: [lan], disks: [10GiB]}
clusters: {prod: {nodes: hv*, version: 2022, isolation: 0s, volumes: {V: {lun: array/vms, coordinator: hv1}}}}
vms:
  db1..db3:
    cluster: prod
    node: hv2
    memory: 1MiB
    disks: [{size: 8MiB, place: prod/V}]
    guest: {io: [{rate: 2/s, writes: 100%}]}
    replica: {to: far, every: 30s, first-copy: done, resync: {start: manual}}
  web1..web20: {cluster: prod, node: hv3, memory: 1MiB, disks: [{size: 8MiB, place: prod/V}], guest: {io: [{rate: 1/s}]}}
  mail1..mail4:
    node: lone
    memory: 1MiB
    disks: [{size: 8MiB, place: lone/disk1}]
    guest: {io: [{rate: 2/s, writes: 100%}]}
    replica: {to: far, every: 5min, first-copy: done}
  scan: {node: lone, memory: 1MiB, disks: [{size: 8MiB, place: lone/disk2}], guest: {io: [{rate: 5/s}]}}
timeline:
  - {at: 2s, fault: {disk: lone/disk2, read-errors: 100%, for: 1s}}
  - {at: 5s, fault: {switch: a, crash: true, for: 20s}}
  - {at: 40s, fault: {machine: hv2, crash: true}}
  - {at: 70s, fault: {machine: hv3, crash: true}}
  - {at: 75s, fault: {machine: lone, crash: true}}
  - {at: 80s, fail-over: {vm: mail1..mail4, to: replica, how: unplanned}}
end: {at: 2min}
expect: [web7.away < 1s]
