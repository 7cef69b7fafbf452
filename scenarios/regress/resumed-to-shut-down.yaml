# Maintenance stops a VM that its volume then pauses, so it runs once more to shut down. The checkup
# took it for switched on again, and did not start it.
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], path-timeout: 2s, disks: [1GiB], luns: {vms: 64MiB}}}
nodes: {node1..node3: {memory: 32MiB, nics: [lan, storage]}}
clusters:
  office: {nodes: node*, volumes: {One: {lun: array/vms, pause-after: 3s, maintenance: shut-down}}}
vms:
  db:
    cluster: office
    memory: 1MiB
    disks: [{size: 1MiB, place: office/One}]
    guest: {ledgers: [{records: 64, batch: 1, every: 200ms}]}
timeline:
  - {at: 3s, fault: {machine: array, crash: true, for: 14s}}
  - {at: 3500ms, maintenance: {volume: office/One, for: 200ms}}
  - {at: 1min, checkup: {}}
expect: [db.state == running]
