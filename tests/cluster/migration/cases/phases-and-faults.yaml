name: phases follow run time, whatever happens to the guest
extends: ../base.yaml
vary:
  - {writes: 2000, fault: {machine: node2, freeze: true, for: 4s}}
  - {writes: 2000, fault: {machine: vm, freeze: true, for: 4s}}
  - {writes: 3000, fault: {machine: vm, steal: 50%, for: 4s}}
vms:
  vm:
    memory: 4MiB
    guest:
      writers: [{pages: 64KiB, touch: 0/s, phases: [{at: 4s, every: 4s, for: 2s, touch: 1000/s}]}]
timeline:
  - {at: 5s, fault: $fault}
end: {when: move.end, then: 1h, at-most: 11s}
expect:
  - vm.pages-written == $writes +- 1%
accept: [cut-short]
