# The master of Tarantool 2.6.0 is killed while a synchronous transaction waits for its replica. It recovers that transaction,
# and crashes in txn_limbo_ack at the next one. In the control, no transaction waits at the kill.
name: Tarantool survives a restart while a transaction waits for its quorum
vary:
  pending: {insert: "box.space.s:insert{1}", nothing: "return 1"}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  tarantool: {debian: [tarantool]}
vms:
  t1..t2:
    node: node1..node2
    memory: 256MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: tarantool
      services:
        tarantool:
          run: >-
            exec tarantool -e "box.cfg{listen = 3301, wal_mode = 'fsync', memtx_memory = 2^26, read_only = '{name}' ~= 't1',
            replication = {'t1:3301', 't2:3301'}, replication_synchro_quorum = 2, replication_connect_timeout = 2}
            box.once('schema', function() box.schema.user.grant('guest', 'super')
            box.schema.space.create('s', {is_sync = true}):create_index('pk') end)"
          ready: tarantool -e "require('net.box').connect(3301):eval('box.space.s:len()') os.exit()"
          may-fail: never
timeline:
  - {when: each(t*.ready), delay: 1s, as: cut, fault: {between: node1, and: node2, partition: true, for: 2s}}
  - {when: cut.start, delay: 100ms, exec: {vm: t1, run: "tarantool -e \"pcall(function() require('net.box').connect(3301):eval('$pending') end) os.exit()\""}}
  - {when: cut.start, delay: 1s, as: restart, fault: {machine: t1, kill: true, for: 1ms}}
  - {when: cut.end, delay: 3s, exec: {vm: t1, run: "tarantool -e \"pcall(function() require('net.box').connect(3301):eval('box.space.s:insert{2}') end) os.exit()\"", timeout: 8s}}
end: {after-last: 3s, at-most: 1min}
