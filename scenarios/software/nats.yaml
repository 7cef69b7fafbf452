# JetStream acknowledges a message when a majority has written it, but nobody has synced it: nats-server's issue 7564.
# Debian's 2.9.10 cannot be told to sync, so there is no control.
name: JetStream keeps acknowledged messages
networks: {lan: {rate: 1Gbit/s, delay: 200us}}
nodes:
  node1..node4: {memory: 4GiB, nics: [lan], disks: [20GiB]}
images:
  nats: {debian: [nats-server], files: [{from: nats-client.sh, to: /nats-client.sh}]}
vms:
  nats1..nats3:
    node: node1..node3
    memory: 192MiB
    nics: [lan]
    disks: [1GiB]
    guest:
      image: nats
      services:
        nats:
          run: >
            nats-server --jetstream --store_dir /data --name {name} --cluster_name all --cluster nats://0.0.0.0:6222
            --routes nats://nats1:6222,nats://nats2:6222,nats://nats3:6222
          ready: nc localhost 4222 </dev/null
  client: {node: node4, memory: 128MiB, nics: [lan], guest: {image: nats}}
timeline:
  - when: each(nats*.ready) and client.ready
    as: stream
    exec: {vm: client, run: until bash /nats-client.sh nats1 create; do sleep 1; done}
  # The stream itself is on the disks before the faults begin.
  - {when: stream.end, delay: 100ms, exec: {vm: nats1, run: sync}, as: sync1}
  - {when: sync1.end, exec: {vm: nats2, run: sync}, as: sync2}
  - {when: sync2.end, exec: {vm: nats3, run: sync}, as: sync3}
  - when: sync3.end
    as: writes
    workload:
      vm: client
      servers: nats*
      for: 5s
      add: bash /nats-client.sh {server} add {value}
      list: bash /nats-client.sh {server} list
end: {when: writes.end, at-most: 2min}
expect: [writes.lost == 0]
