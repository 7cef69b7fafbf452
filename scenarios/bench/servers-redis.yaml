# The world of the fixed plans in servers-redis.plans.
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [{size: 20GiB}]}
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
        redis:
          run: redis-server --dir /data --protected-mode no --appendonly yes --appendfsync always
          ready: redis-cli -e ping
  client: {node: node2, memory: 128MiB, nics: [lan], guest: {image: redis}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload:
      vm: client
      servers: db
      for: 5s
      checkup: none
      add: redis-cli -e -h {server} sadd s {value}
      list: redis-cli -e -h {server} smembers s
end: {when: writes.end, at-most: 2min}
expect: [writes.lost == 0]
