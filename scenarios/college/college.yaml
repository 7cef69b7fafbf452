# The corrections of Thornfield College: what `pvesh` and /etc/pve do not say.
extends: college-imported.yaml
name: Thornfield College
window-start: '22:00'

networks:
  vmbr0: {rate: 1Gbit/s, switches: 2, team: 2}
  storage: {mtu: 9000B}      # One switch carries both NFS and migrations.
nodes:
  pve1: {reserve: 3GiB, cpu: intel/cascadelake}
  pve2: {reserve: 3GiB, cpu: intel/cascadelake}
  pve3: {reserve: 3GiB, cpu: intel/cascadelake}
clusters:
  pve: {networks: {storage: cluster}}
file-servers:
  filer:
    controllers: 1
    disks: [{size: 8TB, iops: 1500, latency: 4ms, throughput: 400MB/s}]

# The data in each disk, which backups copy; boot times; and what the busier VMs do.
vms:
  dc1:
    disks: [{size: 60GiB, used: 22GiB, place: filer/nas-vms}]
  dns-dhcp:
    disks: [{size: 16GiB, used: 3GiB, place: filer/nas-vms}]
    failover: {boot-time: 20s}
  moodle-db:
    disks: [{size: 120GiB, used: 48GiB, place: filer/nas-vms}]
    failover: {boot-time: 45s}
    guest: {dirty: 8MB/s}
  moodle-web1:
    disks: [{size: 40GiB, used: 12GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  moodle-web2:
    disks: [{size: 40GiB, used: 12GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  files:
    disks: [{size: 800GiB, used: 520GiB, place: filer/nas-bulk}]
    failover: {boot-time: 30s}
    guest: {dirty: 3MB/s}
  print:
    disks: [{size: 60GiB, used: 18GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  radius:
    disks: [{size: 16GiB, used: 3GiB, place: filer/nas-vms}]
    failover: {boot-time: 20s}
  wifi-ctl:
    disks: [{size: 32GiB, used: 9GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  library:
    disks: [{size: 60GiB, used: 21GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  www:
    disks: [{size: 40GiB, used: 11GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  mail-relay:
    disks: [{size: 20GiB, used: 4GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  monitor:
    disks: [{size: 80GiB, used: 35GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
    guest: {dirty: 3MB/s}
  helpdesk:
    disks: [{size: 40GiB, used: 8GiB, place: filer/nas-vms}]
    failover: {boot-time: 30s}
  gitlab:
    disks: [{size: 100GiB, used: 40GiB, place: filer/nas-vms}]
    failover: {boot-time: 90s}
    guest: {dirty: 3MB/s}
  licence:
    disks: [{size: 40GiB, used: 15GiB, place: filer/nas-vms}]
  phones:
    disks: [{size: 32GiB, used: 6GiB, place: filer/nas-vms}]
    failover: {boot-time: 40s}
  doors:
    disks: [{size: 32GiB, used: 10GiB, place: filer/nas-vms}]
    failover: {boot-time: 40s}
  exam-old:
    disks: [{size: 60GiB, used: 25GiB, place: filer/nas-bulk}]
    failover: {boot-time: 30s}
