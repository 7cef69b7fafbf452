# For `orrery fuzz`: a QDevice with several votes, which lets a single node carry on.
name: an odd number of Proxmox VE nodes with a QDevice
hard-guests: true
ranges:
  count: [3, 5]
  policy: [failover, migrate]
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve$count: {memory: 32MiB, nics: [lan]}
clients:
  qnetd: {nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox, witness: qnetd, isolation: 5s, ha: {shutdown-policy: $policy, lock-timeout: 20s, round: 2s}}
vms:
  web1..web3: {cluster: lab, memory: 256KiB}
timeline:
  - {at: 25s, shut-down: {machine: pve1, for: 5s}, outcome: succeeded}
end: {at: 40s}
expect:
  - lab.quorum
