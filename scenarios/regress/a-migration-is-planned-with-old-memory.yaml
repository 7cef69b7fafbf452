# The source refused to migrate `main` by the size that it had published seconds before, although the VM had shrunk.
name: a migration is planned with old memory
networks:
  lan: {rate: 1Gbit/s, delay: 2ms}
sans:
  array:
    portals: [lan]
    path-timeout: 3s
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    luns: {data: 128MiB}
nodes:
  n1..n5: {memory: 8MiB, nics: [lan]}
clients:
  files: {nics: [lan]}
clusters:
  farm:
    nodes: n*
    joins-later: n5
    witness: files
    quorum: dynamic
    isolation: 8s
    heartbeat: {threshold: 3}
    balance: {above: 50%, every: 5s, cool-down: 20s}
    volumes: {Data: {lun: array/data, pause-after: 3s, pause-limit: 3s}}
    spread-volumes: false
vms:
  main:
    cluster: farm
    memory: 2MiB
    dynamic-memory: {minimum: 1MiB, maximum: 4MiB}
    disks:
    - {size: 1MiB, place: farm/Data, as: vhd}
    - {size: 2068KiB, bus: scsi, place: farm/Data, as: fixed-vhd}
    guest:
      demand: {size: 1MiB, phases: [{every: 12s, for: 5s, size: 3MiB}]}
      io:
      - {disk: 2, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, burst: 8, depth: 32, flush-every: 3}
  second:
    cluster: farm
    memory: 2MiB
    failover: {anti-affinity: pair, start-after: main, boot-time: 2s}
    disks:
    - {size: 1MiB, place: farm/Data, as: fixed-vhd}
    - {size: 2068KiB, bus: scsi, place: farm/Data, as: fixed-vhd}
    guest:
      io:
      - {disk: 2, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, burst: 8, depth: 32, flush-every: 3}
  spare1: {cluster: farm, memory: 2MiB}
  bystander: {cluster: "farm", memory: 128KiB}
seed: 615988
accept: [added-faults]
timeline:
- {at: 3s, join: n5}
- {at: 8s, drain: {node: n1}, as: work}
- {at: 4.6s, fault: {machine: n1, crash: true, for: 11s}, as: fuzz2}
- {at: 10s, checkup: {new-order: false}, as: last-look1}
- {when: last-look1.end, fault: {machine: "n3", crash: true}, as: last-step1}
- {when: last-look1.end, fault: {machine: ["n2", "n5"], crash: true, for: 1s}, as: last-step2}
- {when: last-step2.start, checkup: {}, as: last-look2}
end: {at: 200s}
