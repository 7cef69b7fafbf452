# A rebooted coordinator replaces its key. The controller stores that and then hangs, and the other one
# takes over with the new key. The oracle `one-coordinator` heard of the old key's end only after the mount.
vary:
  trouble:
    - {at: 5.6s, fault: {machine: array/controller1, store-latency: 10s, for: 1s}}
    - {at: 6s, fault: {machine: array/controller1, freeze: true}}
networks: {san: {rate: 1Gbit/s, delay: 1ms}}
sans: {array: {portals: [san], controllers: 2, path-timeout: 3s, disks: [8GiB], luns: {one: 1GiB, two: 1GiB}}}
nodes: {node1: {memory: 16MiB, nics: [san]}}
clusters: {office: {nodes: node*, volumes: {Two: array/two}}}
timeline:
  - {at: 1s, fault: {machine: node1, crash: true, for: 4.2s}}
  - {at: 1s, fault: {machine: array/controller1, store-latency: 500ms, for: 5s}}
  - $trouble
  - {at: 30s, checkup: {}}
