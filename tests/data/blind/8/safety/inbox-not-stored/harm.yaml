networks: {line: 100Mbit/s}
nodes: {office: {memory: 64MiB, nics: [line], disks: [1GiB]}, branch: {memory: 64MiB, nics: [line], disks: [1GiB]}}
vms:
  db:
    node: office
    memory: 1MiB
    disks: [16MiB]
    guest: {ledgers: [{records: 512, batch: 1, every: 1s}]}
    replica: {to: branch, every: 30s, first-copy: done}
sweep: {fault: {machine: branch, crash: true, for: 2s}, at: each record of replica.received}
end: {at: 100s}
expect: [db.state == running]
