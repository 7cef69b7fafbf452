# A node that boots starts each guest with `onboot` that HA does not manage, whether or not it was running.
# Source: startall in API2/Nodes.pm of pve-manager.
name: a guest that is switched off starts with its node
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 1GiB, nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  retired: {cluster: lab, node: pve2, memory: 4MiB, ha: ignored, running: false, starts-with-node: true, always-starts: true}
  stopped: {cluster: lab, node: pve2, memory: 4MiB, ha: ignored, starts-with-node: true, always-starts: true}
  spare: {cluster: lab, node: pve2, memory: 4MiB, ha: ignored, running: false, starts-with-node: true}
  other: {cluster: lab, node: pve3, memory: 4MiB, ha: ignored, running: false, starts-with-node: true, always-starts: true}
timeline:
  - {at: 5s, power: {machine: stopped, do: power-off}, outcome: succeeded}
  - {at: 10s, shut-down: {machine: pve2, for: 20s}, outcome: succeeded}
  - {at: 1min, checkup: {new-order: false}, as: look}
end: {at: 90s}
expect:
  - look.end
  - retired.state == running and stopped.state == running
  - spare.state != running and other.state != running
