# A paused node takes no role over, not even that of a replica. So the checkup has to resume it.
name: replica stops beside a drained node
networks: {east-lan: 1Gbit/s, west-lan: 1Gbit/s, wan: {rate: 4Mbit/s, delay: 8ms}}
sans:
  east-array:
    portals: [east-lan]
    path-timeout: 3s
    disks: [{size: 2GiB, model: sas-7200, lazy-cache: true}]
    luns: {data: 512MiB, vote: 512MiB}
  west-array:
    portals: [west-lan]
    path-timeout: 3s
    disks: [{size: 2GiB, model: flash, lazy-cache: true}]
    luns: {data: 512MiB}
nodes:
  e1..e2: {memory: 32MiB, nics: [east-lan, wan]}
  w1: {memory: 32MiB, nics: [west-lan, wan]}
clusters:
  east:
    nodes: e*
    witness: east-array/vote
    volumes: {Data: {lun: east-array/data, after-full: stay-paused}}
    on-shutdown: save
  west:
    nodes: w*
    quorum: dynamic
    volumes: {Data: {lun: west-array/data, after-full: stay-paused}}
    on-shutdown: save
vms:
  orders:
    cluster: east
    node: e1
    memory: 256KiB
    disks: [{size: 2068KiB, bus: scsi, place: east/Data}]
    replica: {to: west, every: 30s, points: 1, as: vhd, compress: false}
accept: [added-faults]
timeline:
- {at: 14s, drain: {node: e1}, as: patch}
- {at: 1s, fail-over: {vm: orders, how: planned}, as: fuzz3}
- {when: fuzz3.end, checkup: {}, as: last-look1}
- {when: last-look1.end, fault: {machine: "e2", crash: true}, as: last-step1}
- {when: last-step1.start, checkup: {unharmed: true}, as: last-look2}
end: {at: 2000s}
expect:
  - sequence: [{record: action.ends, of: last-look2, text: "*demands held; others were left out for idle-disk"}]
