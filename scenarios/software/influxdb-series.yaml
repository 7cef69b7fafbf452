# InfluxDB 1.6.7 does not sync the segments of a new series file. After a power cut they hold only zeros,
# and the server hangs in each start without a message. In the control, `sync` comes before the cut.
name: InfluxDB starts again after an early power cut
vary:
  files: {unsynced: "true", synced: sync}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  influxdb: {debian: [influxdb]}
vms:
  db:
    node: node1
    memory: 256MiB
    nics: [lan]
    disks: [1GiB]
    starts-with-node: true
    guest:
      image: influxdb
      services:
        influxdb:
          env: {INFLUXDB_META_DIR: /data/meta, INFLUXDB_DATA_DIR: /data/data, INFLUXDB_DATA_WAL_DIR: /data/wal}
          run: influxd
          ready: wget -qO- --post-data 'q=create database d' http://localhost:8086/query
  client: {node: node2, memory: 128MiB, nics: [lan], guest: {image: influxdb}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload:
      vm: client
      servers: db
      every: 100ms
      for: 6s
      add: wget -qO- --post-data 'm v={value}i {value}' 'http://{server}:8086/write?db=d'
      list: >-
        wget -qO /tmp/list --header 'Accept: application/csv' 'http://{server}:8086/query?db=d&q=select+v+from+m'
        && tail -n +2 /tmp/list | cut -d, -f4
  - {when: writes.start, delay: 1s, as: settle, exec: {vm: db, run: $files}}
  - {when: settle.end, as: cut, fault: {machine: node1, crash: true, for: 1s}}
end: {when: writes.end, at-most: 3min}
expect: [writes.lost == 0]
