# yaml-language-server: $schema=../../docs/orrery.schema.json
# A host keeps memory for itself. Two VMs that together have almost all the memory of one host do not
# both fit on it.
name: the last host has no room for a second VM
vary:
  - {version: none, memory: 8000MiB, runs: true}
  - {version: 2008-r2, memory: 7600MiB, runs: false}
  - {version: 2012-r2, memory: 7600MiB, runs: true}
  - {version: 2012-r2, memory: 7800MiB, runs: false}
  - {version: 2022, memory: 7800MiB, runs: true}
  - {version: 2022, memory: 8000MiB, runs: false}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 16GiB, nics: [lan]}
clients:
  share: {nics: [lan]}
clusters:
  office: {nodes: node*, version: $version, witness: share}
vms:
  vm1..vm2: {cluster: office, node: node1..node2, memory: $memory}
timeline:
  - {at: 5s, fault: {machine: node1, crash: true}}
end: {at: 5min}
expect:
  - (vm1.state == running) == $runs
  - vm2.state == running
