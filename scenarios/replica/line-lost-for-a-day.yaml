# Two sites protect each other's VM. The line between them is gone for a day.
# What it teaches: a log may grow to half of its VM's disks. The large VM just catches up. The small
# one, with the same writes, gives its log up and has its disks compared. Neither guest notices.
name: both sites lose the line for a day
networks: {line: {rate: 10Mbit/s, delay: 10ms}}
nodes:
  north: {memory: 8GiB, nics: [line], disks: [500GiB]}
  south: {memory: 8GiB, nics: [line], disks: [500GiB]}
vms:
  large:
    node: north
    memory: 2GiB
    disks: [{size: 100GiB, used: 0B}]
    guest: {io: [{size: 64KiB, writes: 100%, rate: 8/min, span: 64MiB}]}
    replica: south
  small:
    node: south
    memory: 2GiB
    disks: [1GiB]
    guest: {io: [{size: 64KiB, writes: 100%, rate: 8/min, span: 64MiB}]}
    replica: north
timeline:
  - {at: 1h, fault: {between: north, and: south, partition: true, for: 24h}, as: outage}
end: {at: 26h}
expect:
  - {within: 6min, after: outage.start, holds: large.replica.health == critical}
  - {within: 10min, after: outage.end, holds: large.replica.age < 10min and small.replica.age < 10min}
  - large.replica.resyncs == 0 and small.replica.resyncs == 1
  - large.io.longest-stall < 20ms and small.io.longest-stall < 20ms
