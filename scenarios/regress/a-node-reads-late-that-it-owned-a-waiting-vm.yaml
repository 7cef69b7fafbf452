# The cluster has said that no node has room for the VM. The old entry that node3 reads afterwards does not end that wait.
name: a node reads late that it owned a waiting vm
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 3MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic, isolation: 5s, when-isolated: pause}
vms:
  web1..web2: {cluster: office, node: node1..node2, memory: 256KiB, backup-service: false}
  bystander: {cluster: "office", memory: 128KiB}
thresholds: {log-entries: 2}
accept: [added-faults]
timeline:
- {at: 400us, fault: {machine: node3, store-latency: 10ms, for: 1s}, as: fuzz2}
- {at: 80ms, fault: {link: node3/lan, delay: 200ms, for: 1s}, as: fuzz4}
- {at: 100ms, fault: {link: node3/lan, delay: 10s, for: 2s}, as: fuzz1}
end: {at: 50s}
expect: [office.quorum]
