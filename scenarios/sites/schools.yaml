# yaml-language-server: $schema=../../docs/orrery.schema.json
# A school district: a small cluster in each school, and one at the district office for all replicas.
# The line fails over to LTE for a while; then the high school burns, and its VMs start at the office.
name: schools
scale: 32
sites:
  office: [o*, office-array]
  high: [h*, high-nas, teacher]
  village: [v1]
networks:
  office-lan: {rate: 10Gbit/s}
  high-lan: {rate: 1Gbit/s, team: 2, switches: 2}
  high-iscsi: 1Gbit/s
  village-lan: 1Gbit/s
lines:
  cable: {between: [office-lan, high-lan], rate: 50Mbit/s, delay: 12ms}
  lte: {between: [office-lan, high-lan], rate: 10Mbit/s, delay: 35ms}
  radio: {between: [high-lan, village-lan], rate: 20Mbit/s, delay: 3ms}
sans:
  office-array: {portals: [office-lan], disks: [{size: 20TB, iops: 8000, latency: 2ms, throughput: 800MB/s}], luns: {replicas: 8TiB, quorum: 1GiB}}
  high-nas: {portals: [high-iscsi], disks: [{size: 8TB, iops: 1200, latency: 6ms, throughput: 400MB/s}], luns: {vms: 3TiB}}
nodes:
  o1..o2: {memory: 128GiB, cpu: intel/sapphirerapids, nics: [office-lan]}
  h1: {memory: 64GiB, cpu: intel/skylake, nics: [high-lan, high-iscsi]}
  h2: {memory: 64GiB, cpu: intel/icelake, nics: [high-lan, high-iscsi]}
  v1: {memory: 32GiB, cpu: intel/haswell, nics: [village-lan], disks: [{size: 2TB, model: sas-7200}]}
clients:
  teacher: {nics: [high-lan]}
  share: {nics: [office-lan]}
clusters:
  district: {nodes: o*, version: 2022, witness: office-array/quorum, volumes: {Replicas: office-array/replicas}}
  school: {nodes: h*, version: 2016, witness: share, volumes: {VMs: high-nas/vms}}
vms:
  files:
    cluster: school
    node: h2
    memory: 8GiB
    nics: [high-lan]
    disks: [{size: 2TB, used: 900GB, place: school/VMs}]
    guest: {dirty: 4MB/s, io: [{size: 64KiB, rate: 20/s, writes: 25%}]}
    failover: {boot-time: 1min}
    replica: {to: district, every: 15min, points: 4, nics: {high-lan: office-lan}, first-copy: done}
  grades:
    cluster: school
    node: h1
    memory: 6GiB
    nics: [high-lan]
    disks: [{size: 120GB, used: 60GB, place: school/VMs}]
    guest: {dirty: 8MB/s, io: [{size: 8KiB, rate: 40/s, writes: 50%, start: 16MiB}], ledgers: [{every: 5s}]}
    failover: {boot-time: 1min, priority: high}
    replica: {to: district, every: 5min, nics: {high-lan: office-lan}, first-copy: done}
  primary:
    node: v1
    memory: 4GiB
    nics: [village-lan]
    disks: [{size: 250GB, used: 20GB}]
    guest: {io: [{rate: 5/s, writes: 50%}]}
    replica: {to: district, every: 15min, nics: {village-lan: office-lan}}
timeline:
  - {at: 10min, fault: {line: cable, down: true, for: 10min}}
  - {at: 25min, fault: {site: high, crash: true}}
  - {at: 30min, fail-over: {vm: grades, to: replica, how: unplanned}, as: save-grades}
  - {at: 30min, fail-over: {vm: files, to: replica, how: unplanned}, as: save-files}
end: {at: 33min}
expect:
  - save-grades.outcome == succeeded and save-grades.lost < 6min
  - save-files.outcome == succeeded and save-files.lost < 16min
  - lte.bytes > 10MiB
accept: [doubtful-estimate]
