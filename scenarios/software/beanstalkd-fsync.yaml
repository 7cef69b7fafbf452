# beanstalkd 1.12 with -f0 syncs its log before each answer, but answers INSERTED even if that sync has failed.
# The job is gone after the next boot. In the control, no sync fails.
name: beanstalkd keeps the jobs that it acknowledges
vary:
  fails: {log: "*binlog*", nothing: "*.none"}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  beanstalkd: {debian: [beanstalkd]}
vms:
  db:
    node: node1
    memory: 128MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: beanstalkd
      services:
        beanstalkd: {run: beanstalkd -b /data -f0, ready: "printf 'stats\\r\\nquit\\r\\n' | nc localhost 11300 | grep -q OK"}
  client: {node: node2, memory: 128MiB, nics: [lan], guest: {image: beanstalkd}}
timeline:
  - {when: db.ready and client.ready, as: settle, exec: {vm: db, run: sync}}
  - {when: settle.end, as: errors, fault: {machine: db, call-fails: true, calls: sync, files: $fails, for: 1s}}
  - {when: settle.end, delay: 200ms, as: put, exec: {vm: client, run: "printf 'put 0 0 5 3\\r\\njob\\r\\nquit\\r\\n' | nc db 11300 | grep INSERTED"}}
  - {when: errors.end, as: flush, exec: {vm: db, run: sync}}
  - {when: flush.end, as: boot, fault: {machine: db, reboot: true, for: 1s}}
  - {when: boot.end, delay: 3s, as: peek, exec: {vm: client, run: "printf 'peek 1\\r\\nquit\\r\\n' | nc db 11300 | grep -x 'job.'"}}
end: {when: peek.end, at-most: 1min}
expect: [put.status == 0, peek.status == 0]
