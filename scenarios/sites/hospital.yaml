# yaml-language-server: $schema=../../docs/orrery.schema.json
# A hospital: one cluster in two server rooms, a witness in the gatehouse, and replicas at a clinic.
# The fibre between the rooms is cut for ten minutes. The east keeps the cluster, and takes over the west's VM.
name: hospital
scale: 64
sites:
  east: [e*, east-array]
  west: [w*, west-array]
  gatehouse: [share]
  clinic: [c*]
networks:
  wards: {rate: 10Gbit/s, switches: 2, team: 2}
  east-sync: 25Gbit/s
  west-sync: 25Gbit/s
  east-san: {rate: 25Gbit/s, mtu: 9000B}
  west-san: {rate: 25Gbit/s, mtu: 9000B}
  gate: 1Gbit/s
  clinic-lan: 10Gbit/s
lines:
  fibre: {between: [east-sync, west-sync], rate: 10Gbit/s, delay: 50us}
  san-fibre: {between: [east-san, west-san], rate: 10Gbit/s, delay: 50us}
  east-gate: {between: [east-sync, gate], rate: 100Mbit/s, delay: 200us, transit: false}
  west-gate: {between: [west-sync, gate], rate: 100Mbit/s, delay: 200us, transit: false}
  vpn: {between: [wards, clinic-lan], rate: 500Mbit/s, delay: 4ms}
sans:
  east-array:
    portals: [east-san]
    controllers: 2
    disks: [{size: 30.72TB, iops: 400000, latency: 250us, throughput: 6GB/s}]
    luns: {vms: 12TiB}
  west-array:
    portals: [west-san]
    controllers: 2
    disks: [{size: 15.36TB, model: nvme}]
    luns: {vms: 8TiB}
nodes:
  e1..e2: {memory: 384GiB, cores: 64, cpu: amd/zen4, nics: [wards, east-sync, east-san]}
  w1..w2: {memory: 256GiB, cores: 32, cpu: amd/zen2, nics: [wards, west-sync, west-san]}
  c1: {memory: 128GiB, cpu: amd/zen2, nics: [clinic-lan], disks: [{size: 7.68TB, model: nvme}]}
clients:
  share: {nics: [gate]}
  nurse: {nics: [wards], label: Station 3 (Süd)}
clusters:
  care:
    nodes: [e*, w*]
    version: 2025
    witness: share
    preferred-site: east
    networks: {wards: none}
    volumes: {East: east-array/vms, West: west-array/vms}
vms:
  records:
    label: Patient records
    cluster: care
    node: e1
    memory: 64GiB
    vcpus: 16
    nics: [wards]
    disks: [{size: 3TiB, used: 1.2TiB, place: care/East}]
    guest:
      compatible: true
      dirty: {rate: 60MB/s, working-set: 12GiB}
      io: [{size: 8KiB, rate: 500/s, writes: 30%, depth: 8}]
    failover: {priority: high, boot-time: 2min}
    replica: {to: c1, every: 30s, nics: {wards: clinic-lan}, first-copy: done}
  pacs:
    cluster: care
    node: w1
    memory: 32GiB
    nics: [wards]
    disks: [{size: 10TiB, used: 5.5TiB, place: care/West, as: vhdx}]
    guest: {compatible: true, dirty: 20MB/s, io: [{size: 1MiB, rate: 20/s, writes: 50%}]}
    failover: {boot-time: 90s}
  desk1..desk16:
    cluster: care
    memory: 8GiB
    dynamic-memory: {minimum: 2GiB, maximum: 16GiB}
    nics: [wards]
    disks: [{size: 127GiB, used: 45.5GiB, place: care/East}]
    guest: {demand: 6GiB, dirty: 3MB/s, io: [{rate: 5/s}]}
    failover: {priority: low, boot-time: 40s}
  archive:
    cluster: care
    running: false
    memory: 16GiB
    disks: [{size: 500GiB, used: 480GiB, place: care/West, as: vhdx}]
timeline:
  - {at: 0s, ping: {from: nurse, to: records, every: 1s}}
  - {at: 30s, fault: {line: fibre, down: true, for: 10min}}
end: {at: 12min}
expect:
  - records.restarts == 0 and pacs.restarts == 1 and pacs.state == running
  - records.replica.health == normal
accept: [doubtful-estimate]
