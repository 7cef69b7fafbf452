name: a node crashes while all round trips are long
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {node1..node3: {memory: 16MiB, nics: [lan]}}
clusters: {office: {nodes: node*, volumes: {Volume1: {lun: array/vms, coordinator: node2}}}}
vms:
  db: {cluster: office, node: node2, memory: 128KiB, disks: [{size: 2MiB, place: office/Volume1}], guest: {io: [{writes: 50%, rate: 0.1/s}]}}
timeline:
  - {at: 5s, fault: {link: "*/lan", delay: 800ms, direction: to}}
  - {at: 20s, fault: {machine: node2, crash: true, for: 5s}}
end: {at: 5min}
expect: [db.state == running, office/Volume1.state == direct]
