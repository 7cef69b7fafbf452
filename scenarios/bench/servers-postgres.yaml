# The world of the fixed plans in servers-postgres.plans.
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [{size: 20GiB}]}
images:
  postgres: {debian: [postgresql]}
vms:
  db:
    node: node1
    memory: 256MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: postgres
      writable: [/var/lib/postgresql]
      services:
        postgres:
          user: postgres
          setup: |
            cd /var/lib/postgresql/15/main && : >postgresql.conf && echo 'host all all all trust' >pg_hba.conf &&
            echo 'create table t (v bigint)' | /usr/lib/postgresql/15/bin/postgres --single -D . postgres
          run: /usr/lib/postgresql/15/bin/postgres -D /var/lib/postgresql/15/main -k /tmp -h '*' -c fsync=on
          ready: /usr/lib/postgresql/15/bin/pg_isready -h localhost
  client: {node: node2, memory: 128MiB, nics: [lan], guest: {image: postgres}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload:
      vm: client
      servers: db
      for: 5s
      checkup: none
      add: /usr/lib/postgresql/15/bin/psql -U postgres -h {server} -c 'insert into t values ({value})'
      list: /usr/lib/postgresql/15/bin/psql -U postgres -h {server} -Atc 'select v from t'
end: {when: writes.end, at-most: 2min}
expect: [writes.lost == 0]
