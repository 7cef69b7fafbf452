# A node hangs while it deletes a snapshot, and its VM fails over to a node that does not go on with the
# merge. The order never ended.
networks: {lan: 1Gbit/s}
nodes:
  node1..node3: {memory: 32MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  web4:
    cluster: office
    memory: 4MiB
    dynamic-memory: {minimum: 1MiB, maximum: 16MiB, buffer: 500%}
    guest: {demand: {size: 512KiB}}
  bystander: {cluster: "office", memory: 128KiB}
timeline:
- {at: 10879ms, snapshot: {vm: web4, memory: true}, as: take}
- {when: take.end, delay: 40ms, delete-snapshot: web4, as: delete}
- {at: 10980321us, fault: {machine: node2, freeze: true, for: 9s}}
end: {at: 100s}
expect: [delete.outcome == failed, web4.state == running]
