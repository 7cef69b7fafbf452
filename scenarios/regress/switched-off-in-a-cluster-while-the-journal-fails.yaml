# The next owner finds a start in the journal that has been done, and leaves the VM off.
name: switched off in a cluster while the journal fails
vary:
  broken: [10ms, 40ms, 100ms]
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [{size: 2GiB, model: flash}], luns: {one: {size: 1GiB, shared: true}}}}
nodes:
  office: {memory: 16MiB, nics: [lan], disks: [512MiB]}
  b1..b3: {memory: 16MiB, nics: [lan]}
clusters: {branch: {nodes: b*}}
vms:
  db: {node: office, memory: 128KiB, disks: [1MiB], replica: {to: branch, place: array/one, first-copy: done}}
timeline:
- {at: 8s, power: {machine: db, do: power-off}}
- {at: 9s, fail-over: {vm: db, how: unplanned}, as: over}
- {when: over.start, delay: $broken, fault: {disk: array/disk1, write-errors: 100%, for: 10s}}
- {at: 12s, power: {machine: db, do: power-off}, as: halt}
- {at: 14s, fault: {machine: b1, crash: true}}
end: {at: 90s}
expect:
- over.outcome == succeeded and halt.outcome == succeeded and db.state != running
