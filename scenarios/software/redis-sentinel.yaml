# Redis replicates asynchronously. When Sentinel promotes a replica, what only the old primary had is lost, although
# it was synced. Three sentinels never reach a quorum of 4: that is the control, without failovers.
name: Redis under Sentinel keeps acknowledged writes
vary: {quorum: [2, 4]}
networks: {lan: {rate: 1Gbit/s, delay: 200us}}
nodes:
  node1..node4: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  redis: {debian: [redis-server]}
vms:
  redis1..redis3:
    node: node1..node3
    memory: 128MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: redis
      services:
        redis:
          setup: |
            printf '%s\n' 'protected-mode no' 'appendonly yes' 'appendfsync always' 'repl-diskless-sync-delay 0' >redis.conf
            [ {name} = redis1 ] || echo 'replicaof redis1 6379' >>redis.conf
          run: redis-server /data/redis.conf
          offers:
            - redis-cli bgrewriteaof
            - {run: redis-cli client pause 60000 write, undo: redis-cli -e client unpause}
        sentinel:
          setup: >
            printf 'sentinel %s\n' 'resolve-hostnames yes' 'monitor db redis1 6379 $quorum'
            'down-after-milliseconds db 1000' 'failover-timeout db 3000' >sentinel.conf
          run: redis-server /data/sentinel.conf --sentinel
          ready: redis-cli -p 26379 info sentinel | grep slaves=2,sentinels=3
  client: {node: node4, memory: 128MiB, nics: [lan], guest: {image: redis}}
timeline:
  - when: each(redis*.ready) and client.ready
    as: writes
    workload:
      vm: client
      servers: redis*
      for: 8s
      timeout: 1s
      open: redis-cli -h $$(redis-cli -h {server} -p 26379 sentinel get-master-addr-by-name db | head -n 1)
      add: sadd s {value}
      list: smembers s
end: {when: writes.end, at-most: 2min}
expect: [writes.lost == 0]
