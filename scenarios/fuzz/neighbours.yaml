# For `orrery fuzz`: two VMs on one LUN go from host to host together, and one is asked to start where the LUN is not.
name: VMs that share a LUN with one owner
hard-guests: true
ranges:
  format: [part, vhd]
networks: {lan: {rate: 1Gbit/s, delay: 1ms}, san: 1Gbit/s}
sans:
  array:
    portals: [san]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true}]
    luns: {both: {size: 64MiB, mount-time: 10ms, unmount-time: 10ms}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan, san]}
vms:
  db1..db2:
    node: node1
    memory: 128KiB
    nics: [lan]
    starts-with-node: true
    disks: [{size: 2MiB, place: array/both, as: $format}]
    guest: {ledgers: [{records: 64, batch: 1, every: 2s}]}
timeline:
  - {at: 1s, drain: {node: node1, method: quick}, as: out, outcome: succeeded}
  - {at: 3s, power: {machine: db2, do: power-off}, outcome: succeeded}
  - {at: 4s, quick-migrate: {vm: db1, to: node1}, outcome: succeeded}
  - {at: 5s, power: {machine: db2, do: power-on}, outcome: failed} # db1 has taken their LUN away
end: {at: 7s}
expect: [each(db*.ledger.missing == 0)]
