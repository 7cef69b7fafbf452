# For `orrery fuzz`: disks with data on an array from a data sheet, a replica that begins in step,
# processors of two generations, and a VM that is off.
name: a small company, as its inventory describes it
hard-guests: true
ranges:
  format: [fixed-vhd, vhd, vhdx]
  latency: 200us..5ms
networks: {lan: 1Gbit/s, iscsi: 1Gbit/s}
sans:
  array:
    portals: [iscsi]
    disks: [{size: 100GB, iops: 5000, latency: $latency, throughput: 100MB/s}]
    luns: {vms: 2GiB, quorum: 16MiB}
nodes:
  node1: {memory: 0.25GiB, nics: [lan, iscsi], cpu: intel/icelake}
  node2..node3: {memory: 0.25GiB, nics: [lan, iscsi], cpu: intel/skylake}
  branch: {memory: 0.25GiB, nics: [lan], disks: [{size: 200MiB, model: nvme}]}
clusters:
  office: {nodes: node*, witness: array/quorum, volumes: {V1: array/vms}}
vms:
  db:
    label: Accounts
    cluster: office
    memory: 256KiB
    disks: [{size: 256MiB, used: 5MiB, as: $format, place: office/V1}]
    guest:
      compatible: true
      io: [{writes: 50%, rate: 2/s, start: 250MiB, flush-every: 5}]
      ledgers: [{records: 64, batch: 1, every: 1s}]
    replica: {to: branch, as: vhd, every: 30s, points: 1, first-copy: done}
  spare:
    cluster: office
    running: false
    memory: 256KiB
    disks: [{size: 8MiB, used: 3MiB, as: $format, place: office/V1}]
    guest: {io: [{rate: 2/s}]}
end: {at: 90s}
