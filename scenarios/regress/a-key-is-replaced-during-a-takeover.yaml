# The first controller stores the new key too late, and fails the command. The second takes over and loads that key.
name: a key is replaced during a takeover
networks: {lan: 1Gbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 6s
    disks: [{size: 2GiB, model: sas-15k, lazy-cache: true}]
    luns: {data: 128MiB, vote: 512MiB}
nodes:
  right: {memory: 32MiB, nics: [lan, san]}
clients:
  files: {nics: [lan]}
clusters:
  shop:
    nodes: [right]
    witness: files
    quorum: dynamic
    isolation: 0s
    volumes: {Data: {lun: array/data, needs-coordinator: false, pause-after: 5s}}
accept: [added-faults]
timeline:
- {at: 20s, shut-down: {machine: right, for: 4s}}
- {at: 20s, fault: {machine: array/controller1, store-latency: 5s, for: 20s}, as: fuzz1}
- {at: 20s, fault: {machine: array/controller2, store-latency: 5s, for: 9s}, as: fuzz3}
end: {at: 50s}
