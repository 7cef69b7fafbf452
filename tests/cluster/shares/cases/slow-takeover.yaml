# A file server and an array wait for their `takeover`, but not when they were to hand over to a dead standby.
vary:
  - {dead: controller1, least: 29s, most: 45s}
  - {dead: controller2, least: 0s, most: 15s}
networks: {lan: 1Gbit/s}
nodes: {hv1: {memory: 1GiB, nics: [lan]}}
file-servers:
  nas: {portals: [lan], controllers: 2, takeover: 30s, disks: [1GiB], shares: {vms: {size: 256MiB, continuous: true}}}
sans:
  array: {portals: [lan], controllers: 2, takeover: 30s, disks: [1GiB], luns: {vms: 256MiB}}
vms:
  db1: {memory: 1MiB, node: hv1, disks: [{size: 16MiB, place: nas/vms}], guest: {io: [{rate: 5/s, writes: 50%}]}}
  db2: {memory: 1MiB, node: hv1, disks: [{size: 16MiB, place: array/vms}], guest: {io: [{rate: 5/s, writes: 50%}]}}
timeline:
  - {at: 5s, fault: {machine: nas/$dead, crash: true}}
  - {at: 5s, fault: {machine: array/$dead, crash: true}}
  - {at: 10s, fault: {machine: nas, fail-over: true}}
  - {at: 10s, fault: {machine: array, fail-over: true}}
end: {at: 60s}
expect:
  - each(db*.io.longest-stall >= $least) and each(db*.io.longest-stall < $most)
