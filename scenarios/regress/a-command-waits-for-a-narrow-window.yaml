# New commands took each place that came free in the array's window, so an older one waited until it timed out.
name: a command waits for a narrow window
networks:
  storage: {rate: 1Gbit/s, delay: 10ms}
sans:
  array:
    portals: [storage]
    path-timeout: 1s
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]
    luns: {vms: 256MiB, plain: {size: 64MiB, shared: true}}
nodes:
  node2: {memory: 64MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    quorum: dynamic
    isolation: 5s
    on-shutdown: fail-over
    spread-volumes: false
vms:
  db:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 1MiB, place: array/plain}]
    guest:
      io: [{writes: 40%, rate: 25/s, depth: 16, span: 64KiB, flush-every: 4, order: sequential}]
    state-file: always
    when-full: pause
policy: {threshold: 0s, rounds: 3}
thresholds: {array-commands: 2, disk-workers: 4}
accept: [added-faults]
timeline:
- {at: 1s, fault: {machine: array/controller1, crash: true, for: 10s}, as: fuzz6}
end: {at: 100s}
expect: [db.io.failed == 0, db.io.latency.max < 20s]
