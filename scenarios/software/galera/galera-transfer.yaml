# A member of Galera in MariaDB 10.11 that joins by rsync does not sync the files that it has received, so an early power cut
# damages its tables. Here the only sound member is behind because of a slow disk, and gets a copy of the damaged files.
# The control syncs the files of the two members that have joined.
extends: galera.yaml
name: Galera keeps committed rows after a state transfer
vary:
  flush: [1]
  files: {unsynced: "true", synced: sync}
vms:
  db1..db3: {starts-with-node: true}
timeline:
  - {when: writes.acknowledged == 3, exec: {vm: db2, run: $files}, as: second}
  - {when: second.end, exec: {vm: db3, run: $files}, as: third}
  - {when: third.end, fault: {disk: node1/disk1, latency: 2s, for: 4s}, as: slow}
  - {when: slow.end, fault: {machine: [node1, node2, node3], crash: true, for: 1s}}
