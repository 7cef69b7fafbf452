# The node waited for the disks of a paused VM, whose guest crashed meanwhile. Saving it then failed
# an assertion.
name: a guest crashes while its VM is being saved
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sites:
  north: [node1, node2]
  south: [node3]
sans:
  array: {portals: [storage], path-timeout: 2s, disks: [10GiB], luns: {vms: 1GiB, own: 1GiB}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage]}
  branch: {memory: 32MiB, nics: [lan], disks: [2GiB], version: 2025}
clusters:
  office:
    nodes: node*
    version: 2025
    heartbeat: {interval: 250ms, threshold: 5, cross-subnet-threshold: 8}
    isolation: 4s
    failover: {follow-volume: 3s, starts-at-once: 1}
    volumes: {Volume1: {lun: array/vms, pause-after: 3s, pause-below: 0B}}
vms:
  db:
    cluster: office
    node: node1
    memory: 18MiB
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{every: 200ms}]}
    failover: {priority: low}
  mail:
    cluster: office
    node: node2
    memory: 1MiB
    disks: [{size: 16MiB, place: array/own}]
    guest: {ledgers: [{every: 200ms}]}
  big2: {cluster: office, node: node2, memory: 18MiB, failover: {priority: high}}
  big3: {cluster: office, node: node3, memory: 18MiB, failover: {priority: high}}
  till: {node: branch, memory: 1MiB, disks: [16MiB], guest: {ledgers: [{every: 200ms}]}}
seed: 592600
timeline:
- {at: 4s, shut-down: {machine: office, for: 1s}}
- {at: 3563814us, fault: {machine: array, crash: true, for: 42821ms}}
- {at: 26272ms, power: {machine: mail, do: crash}}
end: {after-last: calm}
expect:
- office.quorum
- db.state == running # The end awaits its start after the next attempt at the failed volume.
