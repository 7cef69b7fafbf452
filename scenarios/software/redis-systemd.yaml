# Redis runs under systemd, with Debian's own unit and configuration. As it is installed, it keeps no log of its writes, so a
# kill loses them. With log=yes it loses none.
name: Redis under systemd keeps acknowledged writes
vary: {log: ["no", "yes"]}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  redis: {debian: [systemd, redis-server]}
vms:
  db:
    node: node1
    memory: 192MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: redis
      services:
        redis:
          unit: redis-server
          setup: printf '%s\n' 'bind *' 'protected-mode no' 'logfile ""' 'appendonly $log' 'appendfsync always' 'rename-command command ""' >>/etc/redis/redis.conf
  client: {node: node2, memory: 128MiB, nics: [lan], guest: {image: redis}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload: {vm: client, servers: db, every: 100ms, for: 1s, open: "redis-cli -h {server}", add: "sadd s {value}", list: smembers s}
end: {when: writes.end, at-most: 2min}
expect: [writes.lost == 0]
