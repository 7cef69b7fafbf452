# Cluster b gives up a member while its own array is out of reach, and fences it there later. Cluster a has a LUN of the
# same number, and a member of the same number, which keeps that LUN.
name: fence spares the luns of another cluster
networks:
  lan: {rate: 1Gbit/s, delay: 5ms}
  san1: {rate: 1Gbit/s, delay: 500us}
sans:
  a-array:
    portals: [san1]
    path-timeout: 2s
    disks: [{size: 8GiB, model: sas-15k, keeps: prefix}]
    luns:
      other: {size: 256MiB, mount-time: 1s, unmount-time: 1s}
      one: 1GiB
      two: 1GiB
      vote: 512MiB
    paths: round-robin
    keeps-reservations: false
  b-array:
    portals: [san1]
    path-timeout: 10s
    disks: [{size: 8GiB, model: sas-15k, lazy-cache: true, keeps: none}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
    controllers: 2
nodes:
  a1: {memory: 8MiB, nics: [lan]}
  a3: {memory: 8MiB, nics: [lan, san1]}
  b1: {memory: 8MiB, nics: [san1]}
  b2: {memory: 8MiB, nics: [san1]}
clients:
  share: {nics: [lan]}
clusters:
  a: {nodes: [a1, a3], witness: share, isolation: 0s, quorum: static}
  b:
    nodes: [b1, b2]
    witness: b-array/vote
    volumes:
      Two:
        lun: b-array/two
        after-limit: restart
        after-full: resume
        maintenance: pause
        pause-after: 3s
        backup-redirects: false
    isolation: 0s
    when-isolated: run
vms:
  vm2:
    node: a3
    memory: 2MiB
    disks: [{size: 4MiB, as: part, bus: ide, place: a-array/other}]
    cluster: a
    replica: {to: b, every: 30s, points: 0, as: fixed-vhd, compress: false}
timeline:
- {at: 6500ms, fail-over: {vm: vm2, how: planned}, as: story7}
- {at: 14500ms, fail-over: {vm: vm2, how: planned}}
- {at: 20s, fault: {machine: b2, crash: true, for: 40ms}}
- {at: 20s, fault: {machine: b-array, crash: true, for: 8s}}
end: {at: 200s}
expect:
- vm2.restarts == 2
