# MariaDB's REPEATABLE READ lets a transaction update a row that has changed since it read it. SERIALIZABLE does not.
name: MariaDB's transactions are isolated
vary: {level: [repeatable-read, serializable]}
networks: {lan: {rate: 1Gbit/s, delay: 200us}}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  mariadb:
    debian: [mariadb-server, python3-pymysql]
    files: [{from: mariadb-client.py, to: /mariadb-client.py}]
vms:
  db:
    node: node1
    memory: 384MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: mariadb
      services:
        mariadb:
          user: mysql
          setup: mkdir -p /data/db/test
          run: >
            mariadbd --no-defaults --datadir=/data/db --skip-grant-tables --skip-name-resolve
            --innodb-log-file-size=8M --innodb-buffer-pool-size=16M --transaction-isolation=$level
          ready: mariadb test -e 'create table if not exists lists (k int primary key, v text)'
  client: {node: node2, memory: 128MiB, nics: [lan], guest: {image: mariadb}}
timeline:
  - when: db.ready and client.ready
    as: txns
    workload: {vm: client, servers: db, for: 4s, run: "python3 /mariadb-client.py {servers}", isolation: $level}
end: {when: txns.end, at-most: 2min}
expect: [txns.isolated]
