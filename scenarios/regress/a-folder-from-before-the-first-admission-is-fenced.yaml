# The first requests of db wait for its folder until node1 has been fenced and has joined again. They must not reach the
# disks then.
name: a folder from before the first admission is fenced
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 4s
    disks: [{size: 10GiB, model: sas-7200}]
    luns: {vms: 1GiB, own: 1GiB}
nodes:
  node1..node3: {memory: 256MiB, nics: [storage]}
clusters:
  office: {nodes: node*, volumes: {Volume1: array/vms}}
vms:
  db:
    cluster: office
    memory: 256KiB
    disks: [{size: 8MiB, place: office/Volume1, as: vhd}, {size: 4MiB, place: office/Volume1}]
    guest:
      io: [{writes: 60%, rate: 8/s, depth: 4, order: zipf, flush-every: 4}]
      ledgers: [{disk: 2, batch: 2, every: 1s, records: 64}]
seed: 199197
accept: [added-faults]
timeline:
- {at: 3s, every: 5s, times: 6, snapshot: db, as: hourly, outcome: any}
- {at: 15s, delete-snapshot: {vm: db, name: hourly-2}}
- {at: 6ms, fault: {between: [node3, node2], and: [node1], partition: true, for: 10s}, as: fuzz5}
- {at: 1s, live-migrate: {vm: db, to: node3, storage: office/Volume1}, as: fuzz6, outcome: refused}
end: {at: 20s}
