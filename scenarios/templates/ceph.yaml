# yaml-language-server: $schema=orrery.schema.json
# Ceph with three monitors and OSDs, and a client on RBD
#
# `orrery image` runs ceph-set-up.sh once, and keeps the disks. docs/guides/testing/ceph.md explains the rest.
#     orrery image ceph.yaml && orrery run ceph.yaml
#     orrery fuzz ceph.yaml
name: Ceph keeps what it has acknowledged
networks:
  lan: {rate: 1Gbit/s, delay: 100us}
nodes:
  node1..node4: {memory: 4GiB, nics: [lan], disks: [{size: 20GiB, lazy-cache: true, keeps: subset}]}
images:
  ceph: {debian: [systemd, ceph-mon, ceph-osd, python3-rbd]}
vms:
  ceph1..ceph3:
    node: node1..node3
    memory: 384MiB
    nics: [lan]
    disks: [2GiB, 5GiB]                 # The second disk is the OSD's.
    guest:
      image: ceph
      services:
        mon:
          unit: ceph-mon@{name}
          ready: netstat -ltn | grep -q :3300
        osd:
          unit: ceph-osd@{number}
          # With `write through`, Linux sends the disk no flushes, and a search loses data.
          # Without the random nonce, the monitors can miss a quick reboot.
          setup: echo write back >/sys/block/vdb/queue/write_cache; echo CEPH_USE_RANDOM_NONCE=1 >>/etc/default/ceph
  client:
    node: node4
    memory: 192MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: ceph
      healthy: python3 /opt/ceph-healthy.py
prepare:
  from: client
  script: ceph-set-up.sh
  files: [ceph-client.py, ceph-healthy.py]
  vars: {HOSTS: ceph1 ceph2 ceph3, SIZE: 3, MIN_SIZE: 2}
timeline:
  - when: each(ceph*.ready)
    as: up
    exec: {vm: client, run: python3 /opt/ceph-healthy.py}
  - when: up.end
    as: writes
    workload: {vm: client, python: /opt/ceph-client.py, every: 200ms, for: 5s, timeout: 10s, checkup-timeout: 3min}
end: {when: writes.end, at-most: 6min}
expect: [up.status == 0, writes.lost == 0]
