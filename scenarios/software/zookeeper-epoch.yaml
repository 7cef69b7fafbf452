# A new leader of ZooKeeper 3.9.6 goes on although it could not store its accepted epoch. It then stores a higher current epoch,
# and refuses these two files at each later start. In the control the same write fails on a follower.
extends: hunt/zookeeper.yaml
name: ZooKeeper starts again after a write error in an election
vary:
  member: {leader: zk3, follower: zk1}
vms:
  zk1..zk3: {guest: {services: {zookeeper: {start-limit: 3}}}}
timeline:
  - {when: writes.acknowledged == 5, fault: {machine: [zk1, zk2], kill: true, for: 1s}}
  - call: {machine: $member, name: fsync, object: /data/*/version-*/acceptedEpoch.tmp, from: 3s}
    as: error
    fault: {machine: $member, write-errors: 100%, for: 20ms}
  - {when: error.end, delay: 8s, as: flush, exec: {vm: $member, run: sync}}
  - {when: flush.end, fault: {machine: $member, reboot: true, for: 1ms}}
