# yaml-language-server: $schema=orrery.schema.json
# A company with a cluster and a branch, and four questions
#
# Change this file until it describes your equipment, and run `orrery validate` on it.
# The files beside it each extend it with one question; `orrery test .` runs them all.
name: company
scale: auto                          # a quick estimate, and the exact run if that cannot decide

sites:                               # what can fail, or be cut off, as a whole
  head: [hv*, array, desk]
  branch: [dr1]

networks:
  lan:
    rate: 10Gbit/s
    switches: 2                      # lan/1 and lan/2, linked
    team: 2                          # each host has a NIC on each of them
    qos: {vms: 50, migration: 30, cluster: 10, management: 10}   # weights
  iscsi-a: {rate: 10Gbit/s, mtu: 9000B}
  iscsi-b: {rate: 10Gbit/s, mtu: 9000B}
  branch-lan: 1Gbit/s

lines:                               # with a router at each end; `delay` is half of a ping
  wan: {between: [lan, branch-lan], rate: 100Mbit/s, delay: 8ms}

sans:
  array:
    portals: [iscsi-a, iscsi-b]
    controllers: 2
    disks: [{size: 7.68TiB, iops: 100000, latency: 400us, throughput: 2GB/s}]   # from its data sheet
    luns: {vms: 4TiB, quorum: 1GiB}

nodes:
  hv1..hv3: {memory: 128GiB, cores: 16, cpu: intel/icelake, nics: [lan, iscsi-a, iscsi-b]}
  dr1: {memory: 64GiB, cores: 8, cpu: intel/skylake, nics: [branch-lan], disks: [4TiB]}

clients:
  desk: {nics: [lan]}

clusters:
  prod:
    nodes: hv*
    version: 2022                    # a silent host keeps its VMs for 4 min; see `isolation`
    witness: array/quorum
    migration-networks: [lan]        # left out: its own networks, the fastest first
    volumes: {Volume1: array/vms}

vms:
  dc1..dc2:
    cluster: prod
    memory: 4GiB
    nics: [lan]
    disks: [{size: 100GiB, used: 30GiB, place: prod/Volume1}]
    guest: {dirty: 1MB/s}            # how fast it changes its memory
    failover: {priority: high, anti-affinity: dc, boot-time: 60s}
  sql:
    label: SQL Server                # what reports call it
    cluster: prod
    node: hv1
    memory: 16GiB
    vcpus: 4
    nics: [lan]
    disks: [{size: 300GiB, used: 120GiB, place: prod/Volume1}]
    guest:
      dirty: {rate: 30MB/s, working-set: 4GiB}
      io: [{size: 8KiB, rate: 200/s, writes: 30%, depth: 8}]
    failover: {priority: high, boot-time: 90s, start-after: dc1}
    replica: {to: dr1, every: 5min, nics: {lan: branch-lan}, first-copy: done}
  app1..app6:
    cluster: prod
    memory: 8GiB
    vcpus: 2
    nics: [lan]
    disks: [{size: 100GiB, used: 40GiB, place: prod/Volume1}]
    guest: {dirty: 5MB/s, io: [{rate: 10/s, writes: 40%}]}
    failover: {boot-time: 45s}

end: {after-last: 30s}
expect:
  - each(*.io.failed == 0)
