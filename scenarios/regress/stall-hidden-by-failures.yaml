# Requests time out after 60 s. Neither that, nor the end of the run or of the VM, nor a second disk
# that still works may make an outage look shorter than it was.
name: an array is off, and every metric shows for how long
vary:
  - {outage: 40s, host-crash: 1h, until: 70s, stall: 40s, latency: 40s}
  - {outage: 70s, host-crash: 1h, until: 100s, stall: 70s, latency: 59s}
  - {outage: 5min, host-crash: 1h, until: 6min, stall: 5min, latency: 59s}
  - {outage: 1h, host-crash: 1h, until: 35s, stall: 29s, latency: 29s}
  - {outage: 1h, host-crash: 1h, until: 135s, stall: 129s, latency: 59s}
  - {outage: 1h, host-crash: 35s, until: 100s, stall: 29s, latency: 29s}
networks: {storage: 1Gbit/s}
sans:
  array: {portals: [storage], disks: [100GiB], luns: {vms: 50GiB}}
nodes:
  node1: {memory: 4GiB, nics: [storage], disks: [100GiB]}
vms:
  load: {node: node1, memory: 1MiB, disks: [{size: 1GiB, place: array/vms}], guest: {io: [{rate: 5/s}]}}
  ledger: {node: node1, memory: 1MiB, disks: [{size: 1GiB, place: array/vms}], guest: {ledgers: [{every: 500ms}]}}
  two-disks:
    node: node1
    memory: 1MiB
    disks: [1GiB, {size: 1GiB, place: array/vms}]
    guest: {io: [{disk: 1, rate: 5/s}, {disk: 2, rate: 5/s}]}
  idle: {node: node1, memory: 1MiB}
timeline:
  - {at: 5s, fault: {machine: array, crash: true, for: $outage}, as: cut}
  - {at: $host-crash, fault: {machine: node1, crash: true}}
end: {at: $until}
expect:
  - cut.hits == 1
  - min(*.io.longest-stall) > $stall - 1s
  - $host-crash > $until or each(vms/*.state == lost)
  # A stall that lasts until the end has no upper limit.
  - ($outage > $until and $host-crash > $until) or max(*.io.longest-stall) < $stall + 15s
  - min(*.io.latency.max) > $latency
  - $stall < 60s or each(*.io.failed > 0)
accept: [unstarted-fault/fault2]
