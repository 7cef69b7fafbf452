# For `orrery fuzz`: VMs that are saved with their host or for a backup, or paused by a full disk.
name: a branch host is rebooted and fails over to its replica, while a cluster is backed up
hard-guests: true
ranges:
  version: [2016, 2022, 2025]
  own: [0s, 3s, 6s]
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans:
  array: {portals: [storage], path-timeout: 2s, disks: [10GiB], luns: {vms: 1GiB, own: 1GiB}}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan, storage]}
  branch: {memory: 32MiB, nics: [lan, storage], disks: [2GiB], version: $version}
  spare: {memory: 32MiB, nics: [lan], disks: [2GiB], version: $version}
  kiosk: {memory: 32MiB, nics: [lan], disks: [{size: 1GiB, space: 2MiB}], version: $version}
clusters:
  office:
    nodes: node*
    version: $version
    heartbeat: {interval: 250ms, threshold: 5}
    isolation: 3s
    quarantine: {threshold: 1, duration: 10s}
    volumes: {Volume1: {lun: array/vms, pause-after: 3s, backup-saves: true}}
vms:
  old:
    cluster: office
    node: node1
    memory: 4MiB
    backup-service: false
    disks: [{size: 16MiB, place: office/Volume1, as: vhd}]
    guest: {ledgers: [{every: 200ms}]}
    failover: {isolation: $own}
  web: {cluster: office, node: node2, memory: 1MiB}
  till:
    node: branch
    memory: 2MiB
    disks: [16MiB]
    guest: {ledgers: [{every: 200ms}]}
    replica: {to: spare, every: 30s}
  stock:
    node: branch
    memory: 2MiB
    disks: [{size: 16MiB, place: array/own}]
    guest: {ledgers: [{every: 200ms}]}
  logs:
    node: kiosk
    memory: 1MiB
    disks: [16MiB]
    guest: {io: [{rate: 8/s, size: 64KiB, order: sequential, writes: 100%}]}
timeline:
  - {at: 3s, backup: {volume: office/Volume1}, outcome: succeeded}
  - {at: 4s, shut-down: {machine: branch, for: 1s}, outcome: succeeded}
  - {at: 8s, add-space: {disk: kiosk/disk1, size: 64MiB}, outcome: succeeded}
  - {at: 11s, power: {machine: logs, do: resume}, outcome: succeeded}
  - {at: 12s, backup: {volume: office/Volume1}, outcome: succeeded}
  - {at: 14s, shut-down: {machine: branch, for: 10s}, outcome: succeeded}
  - {at: 16s, fail-over: {vm: till, how: unplanned}, outcome: succeeded}
end: {at: 30s}
expect:
  - office.quorum
