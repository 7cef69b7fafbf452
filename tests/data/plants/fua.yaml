# Writes with FUA to a disk with a volatile cache. No fault is needed.
nodes:
  node1: {memory: 64MiB, disks: [{size: 1GiB, model: sas-7200, lazy-cache: true}]}
vms:
  db:
    node: node1
    memory: 256KiB
    disks: [2MiB]
    guest: {io: [{writes: 100%, fua: 100%, rate: 20/s, span: 128KiB}]}
end: {at: 5s}
