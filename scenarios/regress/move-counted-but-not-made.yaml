# A guest fails for the second time, and the commit that counts its move outlasts the owner's quorum. The owner
# took it for lost and restarted the VM in place, so the next failure left it failed without any move.
networks: {lan: 1Gbit/s, storage: 1Gbit/s}
sans: {array: {portals: [storage], path-timeout: 4s, disks: [1GiB], luns: {quorum: 512MiB}}}
nodes: {node1..node2: {memory: 64MiB, nics: [lan, storage]}}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}, witness: array/quorum, quorum: disk-only}
vms: {web: {cluster: office, memory: 64KiB}}
timeline:
  - {at: 1ms, fault: {machine: node1, memory-error: true, for: 1ms}}
  - {at: 1s, fault: {link: node1/storage, delay: 1s, for: 2s}}
  - {at: 1s, fault: {machine: node1, memory-error: true, for: 1ms}}
  - {at: 8s, power: {machine: web, do: crash}}
end: {at: 20s}
expect: [web.state == running, web.node == node2]
