# Each of two faults cuts one heartbeat network of a pair. Together they are a partition, in which the witness may go to
# either node.
name: two faults part a pair together
networks: {lan: 1Gbit/s, storage2: 1Gbit/s, line: 1Mbit/s}
sans:
  array:
    portals: [storage2]
    controllers: 2
    path-timeout: 4s
    disks: [{size: 20GiB, model: sas-7200}]
    luns: {vms: 4GiB, own: 1GiB, quorum: 1GiB}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan, storage2, line]}
clusters:
  office: {nodes: node*, witness: array/quorum}
vms:
  db: {cluster: office, memory: 1MiB}
  mail: {cluster: office, memory: 1MiB, disks: [{size: 16MiB, place: array/own}]}
accept: [added-faults]
timeline:
- {at: 4ms, fault: {link: node1/lan, down: true, for: 6s}, as: fuzz1}
- {at: 4ms, fault: {link: node1/line, down: true, for: 6s}, as: fuzz2}
end: {at: 10s}
expect:
- mail.state == running
