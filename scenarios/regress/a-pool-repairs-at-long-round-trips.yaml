# Requests to a drive timed out behind the data of a repair, which then began anew.
name: a pool repairs at long round trips
networks: {lan: {rate: 1Gbit/s, delay: 5us}}
nodes: {node1..node3: {memory: 64MiB, nics: [lan], disks: [1GiB]}}
clusters: {office: {nodes: node*, pool: {disks: node*/disk1}, volumes: {V: {size: 96MiB, mirror: 2}}}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB, disks: [{size: 2MiB, place: office/V}], guest: {io: [{size: 1MiB, writes: 50%, rate: 0.04/s}]}}
timeline:
  - {at: 5s, fault: {link: "*/lan", delay: 950ms, direction: to}}
  - {at: 30s, fault: {machine: node2, crash: true, for: 30s}, as: e}
  - {at: 500s, checkup: {new-order: false}, as: c}
end: {at: 560s}
expect: [db.state == running, c.duration < 59s]
