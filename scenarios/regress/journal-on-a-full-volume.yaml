# The volume has no room for the journal of erp's replica, so erp's writes fail. The oracle `bystander`
# took that for harm without a cause, although a VM that finds its storage full is no bystander.
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  store: {portals: [san], disks: [2GiB], luns: {one: 256MiB}}
nodes:
  e1: {memory: 16MiB, nics: [lan, san]}
  w1: {memory: 16MiB, nics: [lan], disks: [1GiB]}
clusters:
  east: {nodes: e*, volumes: {One: {lun: store/one, size: 8MiB}}}
vms:
  erp:
    cluster: east
    memory: 256KiB
    disks:
      - {size: 4MiB, place: east/One, as: vhd}
      - {size: 1MiB, place: east/One, bus: scsi, as: vhd}
    guest: {ledgers: [{disk: 2, records: 64, batch: 1, every: 2s}]}
    replica: {to: w1, every: 30s, points: 1, as: vhd, first-copy: done}
  other: {cluster: east, memory: 128KiB, disks: [{size: 1MiB, place: east/One, as: vhd}]}
end: {at: 3s}
expect: [erp.state == running]
