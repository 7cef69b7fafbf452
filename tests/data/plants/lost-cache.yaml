# The array loses its cache while a ledger flushes and a load writes. Each page is soon written over.
networks: {lan: 1Gbit/s}
sans:
  array:
    portals: [lan]
    disks: [{size: 1GiB, model: sas-7200, lazy-cache: true, keeps: none}]
    luns: {one: {size: 64MiB, shared: true}}
nodes: {node1: {memory: 64MiB, nics: [lan]}}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [{size: 2MiB, place: array/one}]
    guest:
      ledgers: [{records: 64, batch: 1, every: 3ms}]
      io: [{writes: 100%, order: sequential, rate: 200/s, start: 1MiB, span: 256KiB}]
timeline:
  - {at: 1s, every: 7007ms, times: 3, fault: {machine: array, crash: true, for: 100ms}}
end: {at: 22s}
