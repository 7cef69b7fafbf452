# The run ends while a node logs in to its array. The oracle `leaks` counted the page of that request.
networks: {a: 10Gbit/s, b: 10Gbit/s}
sans: {array: {portals: [a, b], disks: [1TiB], luns: {vms: 500GiB}}}
nodes: {node1: {memory: 16GiB, nics: [a, b], version: 2022}}
vms: {db: {node: node1, memory: 4GiB, disks: [{size: 100GiB, place: array/vms}], guest: {io: [{rate: 100/s, writes: 50%, depth: 8}]}}}
end: {at: 1ms}
expect: [db.state == running]
