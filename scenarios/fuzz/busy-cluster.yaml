# For `orrery fuzz`: administrators get in each other's way, so changes of the database compete.
name: a busy cluster
hard-guests: true
ranges:
  count: 3..4
  delay: [20ms, 5us]
networks: {lan: {rate: 1Gbit/s, delay: $delay}}
nodes:
  node1..node$count: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}}
vms:
  web: {cluster: office, memory: 64KiB}
timeline:
  - {at: 2s, every: 3s, times: 4, live-migrate: {vm: web, to: node2}, outcome: succeeded}
  - {at: 3s, every: 3s, times: 4, live-migrate: {vm: web, to: node3}, outcome: any}
  - {at: 4s, every: 5s, times: 2, fail-over: {vm: web, to: node1}, outcome: any}
end: {at: 14s}
expect: [office.quorum, web.state == running]
