# A drive is replaced as the node with the other copy shuts down. The checkup counted on the empty drive.
networks: {cluster: 1Gbit/s}
nodes:
  node1..node3:
    memory: 256MiB
    nics: [cluster]
    disks: [{size: 256MiB, model: sas-7200, iops: 300}]
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 1MiB, region: 64KiB, repair-rate: 100MB/s}
    volumes: {Volume1: {size: 96MiB, mirror: 2, blank: true, backup-redirects: false}}
    isolation: 5s
    spread-volumes: false
vms:
  bystander:
    cluster: "office"
    memory: 1164KiB
    disks:
    - {size: 1MiB, place: office/Volume1, as: vhd}
    - {size: 2068KiB, bus: scsi, place: office/Volume1, as: vhd}
    guest:
      io: [{disk: 2, start: 2028KiB, size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, burst: 4}]
accept: [added-faults]
timeline:
- {at: 5s, replace-disk: node1/disk1, as: fuzz3}
- {at: 5s, shut-down: {machine: node2, vms: migrate}, as: fuzz6}
- {at: 1s, checkup: {}, as: last-look1}
end: {at: 2000s}
expect: [bystander.state == paused]
