# yaml-language-server: $schema=../../docs/orrery.schema.json
# After pve1 has been away, its half still wins a tie.
name: the QDevice sides with the lowest node
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve2: {memory: 256MiB, nics: [lan]}
clients:
  qnetd: {nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox, witness: qnetd}
vms:
  dns: {cluster: lab, node: pve1, memory: 4MiB}
  db: {cluster: lab, node: pve2, memory: 4MiB}
timeline:
  - {at: 10s, fault: {link: pve1/lan, down: true, for: 20s}}
  - {at: 60s, fault: {between: pve1, and: pve2, partition: true}}
end: {at: 250s}
expect:
  - dns.restarts == 0 and db.node == pve1 and db.state == running
