# The prediction for the template `datacenter`: its five events in Orrery's own cluster. real.yaml has the measurement of the replica.
#
# The timers are set alike. Five heartbeats equal corosync's token and consensus timeouts together. The time-out of a path equals
# those of open-iscsi's ping and of multipath together. The boot time and the share of zero pages are those of the template's guest.
# The replica has an interval of 30 s, which is the shortest that this cluster takes.
#
# These predictions were written down before the real cells ran, except for one run of the drain. A time counts as a hit within 25%.
#
#     event        db                              web              lost            age of the replica
#     drain        paused for 261 ms               goes on          nothing
#     host-dies    down for 11.2 s                 goes on          nothing
#     path-fails   waits 14.9 s for its disk       goes on          nothing
#     line-fails   goes on                         goes on          nothing         91.7 s
#     site-lost    down for 22.0 s                 stays down       19.9 s of db
name: the five events of the template datacenter in Orrery's own cluster
vary:
  event:
    drain: {at: 60s, drain: {node: node1}}
    host-dies: {at: 63s, fault: {machine: node1, crash: true, for: 20s}}
    path-fails: {at: 60s, fault: {link: node1/san1, down: true, for: 25s}}
    line-fails: {at: 80s, fault: {line: wan, down: true, for: 60s}}
    site-lost:
      - {at: 80s, fault: {site: main, crash: true}}
      - {at: 90s, fail-over: {vm: db, to: replica, how: unplanned}}
networks: {lan: 1Gbit/s, san1: 1Gbit/s, san2: 1Gbit/s, remote-lan: 1Gbit/s}
lines:
  wan: {between: [lan, remote-lan], rate: 20Mbit/s, delay: 10ms}
sites:
  main: [node1, node2, witness, array]
  remote: [standby]
nodes:
  node1..node2: {memory: 4GiB, nics: [lan, san1, san2]}
  standby: {memory: 4GiB, nics: [remote-lan], disks: [20GiB]}
clients:
  witness: {nics: [lan]}
  users: {nics: [lan, remote-lan]}
sans:
  array: {portals: [san1, san2], paths: round-robin, path-timeout: 15s, disks: [100GiB], luns: {volume: 1GiB}}
policy: {like: qemu}
clusters:
  pair:
    nodes: node*
    witness: witness
    heartbeat: {interval: 1320ms, threshold: 5}
    volumes: {volume: array/volume}
vms:
  db:
    cluster: pair
    node: node1
    memory: 128MiB
    nics: [lan]
    disks: [{size: 64MiB, place: pair/volume}]
    failover: {boot-time: 2s}
    guest: {content: {zero: 40%}, writers: [{pages: 16MiB, touch: 320/s, order: sequential}], ledgers: [{batch: 1, every: 100ms}]}
    replica: {to: standby, every: 30s, compress: false, nics: {lan: remote-lan}}
  web:
    cluster: pair
    node: node2
    memory: 128MiB
    nics: [lan]
    disks: [{size: 64MiB, place: pair/volume}]
    failover: {boot-time: 2s}
    guest: {content: {zero: 40%}, writers: [{pages: 16MiB, touch: 110/s, order: sequential}], ledgers: [{batch: 1, every: 500ms}]}
timeline: [$event]
end: {at: 5min}
report: [db.node, db.away, db.io.longest-stall, web.away, web.io.longest-stall, db.ledger.missing, db.replica.age.max]
expect:
  - db.state == running
  - db.ledger.missing == 0 or db.node == standby
