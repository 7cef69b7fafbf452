# yaml-language-server: $schema=../../docs/orrery.schema.json
# The checkup excused a VM only for the files that the scenario names. It failed when a VM did not
# start because an administrator had taken a file of its snapshots away.
name: the checkup excuses a VM whose snapshot file was taken away
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 512MiB}}}
nodes: {node1: {memory: 64MiB, nics: [lan]}}
clusters: {office: {nodes: node*, version: 2022, volumes: {Volume1: array/vms}}}
vms: {db: {cluster: office, memory: 1MiB, disks: [{size: 8MiB, place: office/Volume1, as: vhd}]}}
timeline:
  - {at: 3s, snapshot: {vm: db, memory: false}}
  - {at: 5s, power: {machine: db, do: power-off}}
  - {at: 10s, rename-file: {volume: office/Volume1, path: db/snapshots.bin, to: old.vhd}}
  - {at: 15s, power: {machine: db, do: power-on}}
  - {at: 20s, checkup: {}, as: look}
end: {when: look.end, at-most: 40min}
expect:
  - reaches: a VM fails to start without its disk
  - db.state != running
