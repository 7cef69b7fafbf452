name: a guest writes as much as its phases say, also across a migration
extends: ../base.yaml
vary:
  - {base: 0/s, writes: 3000, phases: [{at: 2s, for: 3s, touch: 1000/s}]}
  - {base: 100/s, writes: 500, phases: [{at: 5s, touch: 0/s}]}
  - {base: 0/s, writes: 2000, phases: [{every: 1s, for: 100ms, touch: 1000/s}]}
  - {base: 0/s, writes: 200, phases: [{every: 10ms, for: 1ms, touch: 100/s}]} # a tenth of a write each
  - {base: 0/s, writes: 1000, phases: [{daily: 0s, for: 1h, touch: 100/s}]}
  - {base: 0/s, writes: 1500, phases: [{daily: 22h, for: 2h 5s, touch: 100/s}]}
  - {base: 1/s, writes: 1800, phases: [{touch: 100/s}, {at: 9s, for: 2s, touch: 0/s}]}
vms:
  vm:
    memory: 4MiB
    guest:
      time-of-day: 23h 59min 50s
      writers: [{pages: 64KiB, touch: $base, phases: $phases}]
end: {when: move.end, then: 1h, at-most: 20s}
expect:
  - vm.node == node2
  - vm.pages-written == $writes +- 1%
accept: [cut-short]
