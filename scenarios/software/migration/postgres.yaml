# Debian's PostgreSQL on two processors moves to another host and back while a client writes.
name: PostgreSQL migrates under load without an error
networks: {lan: 10Gbit/s}
nodes:
  node1..node3: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  server: {debian: [postgresql]}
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
          user: postgres
          setup: >
            /usr/lib/postgresql/*/bin/initdb -A trust /data/pg &&
            echo 'host all all all trust' >>/data/pg/pg_hba.conf &&
            echo 'create table t (v bigint)' | /usr/lib/postgresql/*/bin/postgres --single -D /data/pg postgres
          run: /usr/lib/postgresql/*/bin/postgres -D /data/pg -k /tmp -h '*'
          ready: /usr/lib/postgresql/*/bin/pg_isready -h localhost
  client: {node: node3, memory: 256MiB, nics: [lan], guest: {image: server}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload:
      vm: client
      servers: db
      every: 200ms
      for: 8s
      add: /usr/lib/postgresql/*/bin/psql -U postgres -h {server} -c 'insert into t values ({value})'
      list: /usr/lib/postgresql/*/bin/psql -U postgres -h {server} -Atc 'select v from t'
  - {when: writes.acknowledged == 3, live-migrate: {vm: db, to: node2, storage: local}, as: there}
  - {when: there.end, live-migrate: {vm: db, to: node1, storage: local}, as: back}
end: {when: writes.end, at-most: 5min}
expect:
  - there.outcome == succeeded and back.outcome == succeeded and back.end < writes.start + 8s
  - writes.acknowledged > 30 and writes.unanswered == 0 and writes.lost == 0
  - db.services.ended == 0
