# If Redis 7.0 gets a read error while it looks for the manifest of its log, it starts empty and accepts writes.
# In the control, the disk fails its reads only after the start.
name: Redis keeps its data after a read error
vary:
  errors: {lookup: Server initialized, later: Ready to accept}
networks: {lan: 1Gbit/s}
nodes:
  node1: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  redis: {debian: [redis-server]}
vms:
  db:
    node: node1
    memory: 128MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: redis
      services:
        redis: {run: exec redis-server --dir /data --appendonly yes --appendfsync always, ready: redis-cli -e ping}
timeline:
  - {when: db.ready, as: add, exec: {vm: db, run: redis-cli sadd s 1 2 3 && sync}}
  # The first boot replays the journal, which leaves the folder of the log in the cache. The second has to read it.
  - {when: add.end, as: first, fault: {machine: db, reboot: true, for: 1ms}}
  - {when: first.end, delay: 8s, fault: {machine: db, reboot: true, for: 1ms}}
  # The errors last only for the first lookup. If they lasted longer, Redis could not create its folder, and would exit.
  - {output: {vm: db, has: $errors}, nth: 3, as: errors, fault: {machine: db, read-errors: 100%, for: 750us}}
  - {when: errors.end, delay: 3s, as: kept, exec: {vm: db, run: redis-cli scard s}}
end: {when: kept.end, at-most: 1min}
expect: [kept.value == 3]
