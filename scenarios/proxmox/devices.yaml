# The HA manager knows nothing of devices. It recovers each VM on a node that lacks them, and then relocates the VM once.
# Source: select_service_node and next_state_started of pve-ha-manager.
name: a guest starts only on a node with its devices
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve3: {memory: 64MiB, nics: [lan]}
clusters:
  lab: {nodes: pve*, version: proxmox}
vms:
  gpu: {cluster: lab, node: pve3, memory: 1MiB, migration: none, devices-on: [pve2, pve3]}
  tape: {cluster: lab, node: pve3, memory: 1MiB, migration: none, devices-on: pve3}
timeline:
  - {at: 10s, fault: {machine: pve3, crash: true, for: 4min}}
end: {at: 5min}
expect:
  - gpu.state == running and gpu.node == pve2 and gpu.away > 139s
  - tape.group == failed and tape.restarts == 0
