# Two nodes crash, and the one that comes back at once is elected. The third has run all the time, so the VM of the lost
# node fails over without start-wait.
name: rebooted leader takes no crash for a cold start
networks:
  lan: {rate: 100Mbit/s, delay: 1ms}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, quorum: dynamic, heartbeat: {threshold: 3}, version: 2022, isolation: 5s}
vms:
  web1..web2: {cluster: office, node: node1..node2, memory: 256KiB}
accept: [added-faults]
timeline:
- {at: 2s, drain: {node: node1, parallel: 1}, as: out}
- {at: 4s, return: {drain: out}}
- {at: 10s, fault: {machine: node3, crash: true, for: 100s}, as: fuzz5}
- {at: 10s, fault: {machine: node1, crash: true, for: 1s}, as: fuzz2}
end: {at: 100s}
expect:
- web1.state == running and web1.away < 15s
