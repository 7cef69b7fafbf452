# `orrery import` renews this file unless it is edited. Checksum: 1a3c77a3
# Corrections go into the file that extends this one.
# yaml-language-server: $schema=orrery.schema.json
# An imported inventory. Correct each guess, above all `dirty` and `io`: they decide how
# long migrations and replication take (docs/guides/cluster/describe-your-vm.md).
# guess: all VMs are clustered

networks:
  lan:
    # guess: one network for all VMs and for the cluster
    # guess: rate
    rate: 10Gbit/s
  iscsi-a:
    # guess: a path to the storage
    rate: 10Gbit/s
  iscsi-b:
    # guess: a path to the storage
    rate: 10Gbit/s

nodes:
  # guess: each host has one NIC on each network
  hv1:
    # guess: memory, so that all VMs find room
    # guess: cores
    # guess: cpu
    memory: 32GiB
    cores: 32
    cpu: intel/icelake
    nics: [lan, iscsi-a, iscsi-b]
  hv2:
    # guess: memory, so that all VMs find room
    # guess: cores
    # guess: cpu, like its neighbours
    memory: 32GiB
    cores: 32
    cpu: intel/icelake
    nics: [lan, iscsi-a, iscsi-b]

sans:
  array:
    # guess: all but the sizes of its LUNs
    portals: [iscsi-a, iscsi-b]
    controllers: 2
    disks:
      - {size: 2TiB, iops: 100000, latency: 400us, throughput: 2GB/s}
    luns:
      # guess: its size
      Volume1: 1TiB
      quorum: 1GiB

clusters:
  cluster1:
    # guess: its name, and which hosts it has
    # guess: version, which decides how soon VMs fail over; it follows Hyper-V, not Proxmox VE
    # guess: witness
    nodes: [hv1, hv2]
    version: 2022
    witness: array/quorum
    volumes:
      Volume1: {lun: array/Volume1}

vms:
  web:
    # guess: it runs
    # guess: vcpus
    # guess: it has one disk
    # guess: the size of a disk
    # guess: a disk without `used` holds no data
    # guess: the volume of a disk
    cluster: cluster1
    node: hv1
    memory: 64MiB
    vcpus: 2
    nics: [lan]
    disks:
      - {size: 100GiB, as: vhdx, place: cluster1/Volume1}
    guest:
      dirty: 1MB/s  # guess
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]  # guess
    failover:
      boot-time: 60s  # guess
  mail:
    # guess: it runs
    # guess: vcpus
    # guess: it has one disk
    # guess: the size of a disk
    # guess: a disk without `used` holds no data
    # guess: the volume of a disk
    cluster: cluster1
    node: hv2
    memory: 32MiB
    vcpus: 2
    nics: [lan]
    disks:
      - {size: 100GiB, as: vhdx, place: cluster1/Volume1}
    guest:
      dirty: 1MB/s  # guess
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]  # guess
    failover:
      boot-time: 60s  # guess
