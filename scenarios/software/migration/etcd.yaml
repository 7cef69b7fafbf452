# Debian's etcd on two processors moves to another host and back while a client writes.
name: etcd migrates under load without an error
networks: {lan: 10Gbit/s}
nodes:
  node1..node3: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  server: {debian: [etcd-server, etcd-client]}
vms:
  db:
    node: node1
    memory: 512MiB
    vcpus: 2
    nics: [lan]
    disks: [1GiB]
    guest:
      image: server
      services:
        server:
          run: etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://{name}:2379
          ready: etcdctl endpoint health
  client: {node: node3, memory: 256MiB, nics: [lan], guest: {image: server}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload:
      vm: client
      servers: db
      every: 200ms
      for: 8s
      add: etcdctl --endpoints {server}:2379 put {value} x
      list: etcdctl --endpoints {server}:2379 get --prefix '' --keys-only
  - {when: writes.acknowledged == 3, live-migrate: {vm: db, to: node2, storage: local}, as: there}
  - {when: there.end, live-migrate: {vm: db, to: node1, storage: local}, as: back}
end: {when: writes.end, at-most: 5min}
expect:
  - there.outcome == succeeded and back.outcome == succeeded and back.end < writes.start + 8s
  - writes.acknowledged > 30 and writes.unanswered == 0 and writes.lost == 0
  - db.services.ended == 0
