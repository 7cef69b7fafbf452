# etcd's issue 14370: a single member answers before its log is synced, so a power cut just then loses the write.
# Debian's 3.4.23 has the fix, and is the control. Put an older release beside this file first, for example with
#     micromamba create -p ./etcd-3.4.16 -c conda-forge etcd=3.4.16
name: a single member of etcd keeps acknowledged writes
vary: {etcd: [etcd-3.4.16, etcd]}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [{size: 20GiB, model: sas-7200}]}
images:
  etcd:
    debian: [etcd-server, etcd-client]
    files: [{from: etcd-3.4.16/bin/etcd, to: /usr/bin/etcd-3.4.16}]
vms:
  db:
    node: node1
    memory: 256MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: etcd
      services:
        etcd:
          run: $etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://db:2379
          ready: etcdctl endpoint health
  client: {node: node2, memory: 128MiB, nics: [lan], guest: {image: etcd}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload:
      vm: client
      servers: db
      for: 5s
      add: etcdctl --endpoints {server}:2379 put {value} x
      list: etcdctl --endpoints {server}:2379 get --prefix '' --keys-only
end: {when: writes.end, at-most: 2min}
expect: [writes.lost == 0]
