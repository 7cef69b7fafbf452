# Failure: expected writes.lost == 0, but it was 3; writes lost 3 of 19 acknowledged values (the values 1 to 3).
# It first shows at 4.30 s.
# Without fuzz1, the run passes.
# In the nearest plan that passes, fuzz1 is left out.
name: the zoo's store keeps a set
networks:
  lan: {rate: 1Gbit/s, delay: 200us}
nodes:
  node1..node2:
    memory: 4GiB
    nics: [lan]
    disks: [{size: 20GiB, lazy-cache: true, keeps: subset}]
images:
  zoo: {folder: "/PROJECT/root", digest: "e1590e1ab956d3c9", resume: true}
vms:
  db:
    node: node1
    memory: 96MiB
    nics: [lan]
    disks: [64MiB]
    guest:
      image: zoo
      services: {store: {run: zoo serve no-fsync, ready: zoo ask db ping, start-limit: 3}}
    starts-with-node: true
  client: {node: node2, memory: 96MiB, nics: [lan], guest: {image: zoo}, starts-with-node: true}
timeline:
- {when: db.ready and client.ready, as: writes, workload: {vm: client, servers: db, for: 4s, every: 200ms, add: "zoo insist {server} add {value}", list: "zoo ask {server} list", checkup: full}}
- {at: 1s, fault: {machine: node1, crash: true, for: 1s}, as: fuzz1}
end: {when: writes.end, at-most: 190s}
expect:
- writes.lost == 0
- writes.invented == 0
- writes.duplicated == 0
