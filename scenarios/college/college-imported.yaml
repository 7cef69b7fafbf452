# `orrery import` renews this file unless it is edited. Checksum: bde32d94
# Corrections go into the file that extends this one.
# yaml-language-server: $schema=orrery.schema.json
# An imported inventory. `assumptions`, at its end, has what is guessed or left out.

networks:
  vmbr0:
    rate: 10Gbit/s
  storage:
    rate: 10Gbit/s

nodes:
  pve1:
    memory: 32GiB
    cores: 10
    cpu: intel/icelake
    nics: [vmbr0, storage]
    overcommit: true
    boot-time: 3min
  pve2:
    memory: 32GiB
    cores: 10
    cpu: intel/icelake
    nics: [vmbr0, storage]
    overcommit: true
    boot-time: 3min
  pve3:
    memory: 32GiB
    cores: 10
    cpu: intel/icelake
    nics: [vmbr0, storage]
    overcommit: true
    boot-time: 3min

file-servers:
  filer:
    portals: [storage]
    controllers: 2
    disks:
      - {size: 4TiB, iops: 100000, latency: 400us, throughput: 2GB/s}
    shares:
      nas-vms: {protocol: nfs, size: 1500GiB}
      nas-bulk: {protocol: nfs, size: 2000GiB}

clusters:
  pve:
    nodes: [pve1, pve2, pve3]
    version: proxmox
    bulk-migrate: true
    ha:
      shutdown-policy: migrate
      rules:
        - name: 'web-apart'
          resources: [moodle-web1, moodle-web2]
          affinity: negative
    networks:
      vmbr0: cluster-and-client
      storage: none
    migration-networks: [storage]

vms:
  dc1:
    cluster: pve
    node: pve1
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 60GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:100', state: started}
    starts-with-node: true
  dns-dhcp:
    cluster: pve
    node: pve2
    memory: 1GiB
    vcpus: 1
    nics: [vmbr0]
    disks:
      - {size: 16GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:101', state: started}
    starts-with-node: true
  moodle-db:
    cluster: pve
    node: pve1
    memory: 6GiB
    vcpus: 4
    nics: [vmbr0]
    disks:
      - {size: 120GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 2MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:102', state: started}
    starts-with-node: true
  moodle-web1:
    cluster: pve
    node: pve2
    memory: 3GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 40GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:103', state: started}
    starts-with-node: true
  moodle-web2:
    cluster: pve
    node: pve3
    memory: 3GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 40GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:104', state: started}
    starts-with-node: true
  files:
    cluster: pve
    node: pve2
    memory: 4GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 800GiB, bus: scsi, place: filer/nas-bulk}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:105', state: started}
    starts-with-node: true
  print:
    cluster: pve
    node: pve3
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 60GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:106', state: started}
    starts-with-node: true
  radius:
    cluster: pve
    node: pve1
    memory: 1GiB
    vcpus: 1
    nics: [vmbr0]
    disks:
      - {size: 16GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:107', state: started}
    starts-with-node: true
  wifi-ctl:
    cluster: pve
    node: pve2
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 32GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:108', state: started}
    starts-with-node: true
  library:
    cluster: pve
    node: pve3
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 60GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:109', state: started}
    starts-with-node: true
  www:
    cluster: pve
    node: pve1
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 40GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:110', state: started}
    starts-with-node: true
  mail-relay:
    cluster: pve
    node: pve2
    memory: 1GiB
    vcpus: 1
    nics: [vmbr0]
    disks:
      - {size: 20GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:111', state: started}
    starts-with-node: true
  monitor:
    cluster: pve
    node: pve3
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 80GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:112', state: started}
    starts-with-node: true
  helpdesk:
    cluster: pve
    node: pve1
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 40GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:113', state: started}
    starts-with-node: true
  gitlab:
    cluster: pve
    node: pve2
    memory: 4GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 100GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:114', state: started}
    starts-with-node: true
  licence:
    cluster: pve
    node: pve3
    memory: 2GiB
    vcpus: 1
    nics: [vmbr0]
    disks:
      - {size: 40GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: ignored
    stop-action: shut-down
    migration: none
    starts-with-node: true
    always-starts: true
  phones:
    cluster: pve
    node: pve1
    memory: 2GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 32GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:116', state: started}
    starts-with-node: true
  doors:
    cluster: pve
    node: pve3
    memory: 1GiB
    vcpus: 1
    nics: [vmbr0]
    disks:
      - {size: 32GiB, bus: scsi, place: filer/nas-vms}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: {sid: 'vm:117', state: started}
    starts-with-node: true
  exam-old:
    cluster: pve
    node: pve2
    running: false
    memory: 4GiB
    vcpus: 2
    nics: [vmbr0]
    disks:
      - {size: 60GiB, bus: scsi, place: filer/nas-bulk}
    guest:
      dirty: 1MB/s
      io: [{rate: 5/s, writes: 40%, span: 256MiB}]
      cpu-type: x86-64-v2-aes
    failover:
      boot-time: 60s
    ha: ignored
    stop-action: shut-down
    starts-with-node: false

# A run names those that bear on it. Your own value for a `key` ends its case, and
# `assumptions: {NAME: null}` ends a whole entry (docs/guides/cluster/import.md).
assumptions:
  idle:
    left-out: what does not run
    affects: nothing
    cases:
      - note: 'templates'
  host-reserve:
    guess: the memory that hosts use themselves
    affects: placement
    cases:
      - note: 'it uses no memory itself'
        of: pve1 pve2 pve3
        key: reserve
  host-boot-time:
    guess: how long hosts take to boot after a reset
    affects: paths
    cases:
      - note: 'boot-time'
        of: pve1 pve2 pve3
        key: boot-time
        value: '3min'
  host-cpu:
    guess: the processors of hosts
    affects: moves
    cases:
      - note: 'cpu'
        of: pve1
        key: cpu
        value: 'intel/icelake'
      - note: 'cpu, like its neighbours'
        of: pve2 pve3
        key: cpu
        value: 'intel/icelake'
  host-nics:
    guess: the NICs of hosts
    affects: paths
    cases:
      - note: 'each host has one NIC on each network'
        of: pve1 pve2 pve3
        key: nics
        value: '[vmbr0, storage]'
  network-layout:
    guess: which traffic each network carries
    affects: paths
    cases:
      - note: 'it carries the traffic of corosync'
        of: vmbr0
      - note: 'it has a NIC of its own'
        of: storage
  network-rate:
    guess: the rates of networks
    affects: speed
    cases:
      - note: 'rate'
        of: vmbr0 storage
        key: rate
        value: '10Gbit/s'
  storage-hardware:
    guess: the hardware of the storage
    affects: storage
    cases:
      - note: 'all but the names and protocols of its shares, and the sizes of datastores'
        of: filer
        key: disks
        value: '[{size: 4TiB, iops: 100000, latency: 400us, throughput: 2GB/s}]'
  unmovable:
    guess: that VMs cannot migrate
    affects: moves
    cases:
      - note: 'a device of its node bars its migration'
        of: licence
        key: migration
        value: 'none'
  disk-use:
    guess: how full disks are
    affects: storage
    cases:
      - note: 'a disk without `used` holds no data'
        of: dc1 dns-dhcp moodle-db moodle-web1 moodle-web2 files print radius wifi-ctl library
            www mail-relay monitor helpdesk gitlab licence phones doors exam-old
        key: disks.0.used
  dirty:
    guess: how fast VMs write to their memory
    affects: speed
    cases:
      - note: 'dirty'
        of: dc1 dns-dhcp moodle-web1 moodle-web2 files print radius wifi-ctl library www mail-relay
            monitor helpdesk gitlab licence phones doors exam-old
        key: guest.dirty
        value: '1MB/s'
      - note: 'dirty'
        of: moodle-db
        key: guest.dirty
        value: '2MB/s'
  io:
    guess: the disk requests of VMs
    affects: storage
    cases:
      - note: 'io'
        of: dc1 dns-dhcp moodle-db moodle-web1 moodle-web2 files print radius wifi-ctl library
            www mail-relay monitor helpdesk gitlab licence phones doors exam-old
        key: guest.io
        value: '[{rate: 5/s, writes: 40%, span: 256MiB}]'
  boot-time:
    guess: how long VMs take to boot
    affects: boots
    cases:
      - note: 'boot-time'
        of: dc1 dns-dhcp moodle-db moodle-web1 moodle-web2 files print radius wifi-ctl library
            www mail-relay monitor helpdesk gitlab licence phones doors exam-old
        key: failover.boot-time
        value: '60s'
