# Tarantool 2.6.0 reports a snapshot as saved although its sync has failed. After the next boot the file is damaged,
# and the server refuses to start. In the control, no sync fails.
name: Tarantool starts again after a failed sync of a snapshot
vary:
  fails: {snapshot: "*.snap.inprogress", nothing: "*.none"}
nodes: {node1: {memory: 4GiB, disks: [20GiB]}}
images:
  tarantool: {debian: [tarantool]}
vms:
  db:
    node: node1
    memory: 256MiB
    disks: [1GiB]
    guest:
      image: tarantool
      services:
        tarantool:
          run: >-
            tarantool -e "box.cfg{listen = 3301, wal_mode = 'fsync', memtx_memory = 2^26}
            box.once('access', function() box.schema.user.grant('guest', 'super') end)"
          ready: tarantool -e "require('net.box').connect(3301):eval('box.space._schema:len()') os.exit()"
          start-limit: 3
timeline:
  - {when: db.ready, as: settle, exec: {vm: db, run: sync}}
  - {when: settle.end, as: errors, fault: {machine: db, call-fails: true, calls: sync, files: $fails, for: 1s}}
  - {when: settle.end, delay: 100ms, as: save, exec: {vm: db, run: "tarantool -e \"require('net.box').connect(3301):call('box.snapshot') os.exit()\""}}
  - {when: errors.end, as: flush, exec: {vm: db, run: sync}}
  - {when: flush.end, as: boot, fault: {machine: db, reboot: true, for: 1s}}
  - {when: boot.end, delay: 5s, as: ask, exec: {vm: db, run: "tarantool -e \"require('net.box').connect(3301):eval('return 1') os.exit()\""}}
end: {when: ask.end, at-most: 1min}
expect: [save.status == 0, ask.status == 0]
