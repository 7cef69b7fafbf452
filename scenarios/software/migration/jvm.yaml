# Debian's OpenJDK on two processors moves to another host and back while a client writes.
name: a JVM migrates under load without an error
networks: {lan: 10Gbit/s}
nodes:
  node1..node3: {memory: 4GiB, cpu: intel/haswell, nics: [lan], disks: [20GiB]}
images:
  server:
    debian: [openjdk-17-jdk-headless]
    files: [{from: Numbers.java, to: /srv/Numbers.java}]
vms:
  db:
    node: node1
    memory: 512MiB
    vcpus: 2
    nics: [lan]
    disks: [1GiB]
    guest:
      image: server
      cpu: intel/haswell-64
      board: hyper-v
      services:
        server:
          run: java -XX:+UseG1GC /srv/Numbers.java
          ready: wget -qO- http://localhost:8080/
  client: {node: node3, memory: 256MiB, nics: [lan], guest: {image: server}}
timeline:
  - when: db.ready and client.ready
    as: writes
    workload:
      vm: client
      servers: db
      every: 200ms
      for: 8s
      add: wget -qO- http://{server}:8080/{value}
      list: wget -qO- http://{server}:8080/
  - {when: writes.acknowledged == 3, live-migrate: {vm: db, to: node2, storage: local}, as: there}
  - {when: there.end, live-migrate: {vm: db, to: node1, storage: local}, as: back}
end: {when: writes.end, at-most: 5min}
expect:
  - there.outcome == succeeded and back.outcome == succeeded and back.end < writes.start + 8s
  - writes.acknowledged > 30 and writes.unanswered == 0 and writes.lost == 0
  - db.services.ended == 0
