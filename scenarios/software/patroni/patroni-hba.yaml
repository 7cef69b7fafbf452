# Patroni 3.0.2 appends the lines of bootstrap.pg_hba to pg_hba.conf after initdb has synced that file, and does not sync them.
# After an early power cut the primary is healthy, but refuses all clients and standbys. The control syncs the file.
name: Patroni admits its clients after an early power cut
vary:
  hba: {unsynced: "true", synced: sync /data/pg/pg_hba.conf}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  patroni:
    debian: [patroni, postgresql-15, etcd-server, python3-etcd, python3-psycopg2]
    files: [{from: patroni.conf, to: /patroni.yml}]
vms:
  etcd:
    node: node2
    memory: 256MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: patroni
      services:
        etcd:
          run: etcd --data-dir /data/etcd --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://etcd:2379
          ready: wget -qO- http://localhost:2379/health
  db:
    node: node1
    memory: 256MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: patroni
      services:
        patroni:
          user: postgres
          waits-for: [etcd]
          env: {PATRONI_NAME: db, PATRONI_RESTAPI_CONNECT_ADDRESS: "db:8008", PATRONI_POSTGRESQL_CONNECT_ADDRESS: "db:5432"}
          setup: sed s/SYNC/false/ /patroni.yml >/data/patroni.yml
          run: patroni /data/patroni.yml
          ready: wget -qO- http://localhost:8008/health
timeline:
  - {when: db.ready, exec: {vm: db, run: $hba}, as: control}
  - {when: control.end, exec: {vm: etcd, run: "/usr/lib/postgresql/15/bin/psql -h db -U postgres -c 'create table t ()'"}, as: before}
  - {when: before.end, delay: 10s, power: {machine: db, do: crash}, as: cut}
  - {when: cut.end, power: {machine: db, do: power-on}, as: back}
  - {when: back.end and db.ready, exec: {vm: etcd, run: "/usr/lib/postgresql/15/bin/psql -h db -U postgres -c 'table t'"}, as: after}
end: {when: after.end, at-most: 2min}
expect: [after.status == 0]
