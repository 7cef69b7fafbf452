# The host was still waiting for the LUN of a saved VM when it was shut down again, and it discarded the VM's memory.
name: a host shuts down while it restores a saved VM
networks: {lan: 100Mbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 64MiB}}}
nodes: {node1: {memory: 32MiB, nics: [lan]}}
vms:
  db:
    node: node1
    starts-with-node: true
    stop-action: save
    memory: 256KiB
    disks: [{size: 1MiB, place: array/vms, as: vhd}]
    guest: {ledgers: [{every: 1s, records: 64}]}
timeline:
  - {at: 8s, every: 3s, times: 2, shut-down: {machine: node1, for: 2s}}
  - {at: 30s, checkup: {}}
end: {at: 1min}
expect:
  - reaches: a host shuts down while it restores a saved VM
  - db.state == running
