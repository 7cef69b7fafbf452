# Nobody monitors this guest, so the cluster owes it no restart. The checkup names that, and does not fail.
name: a checkup meets a guest that the scenario has frozen
nodes: {node1: {memory: 16MiB}}
clusters: {office: {nodes: node*}}
vms: {db: {cluster: office, memory: 1MiB}}
timeline:
  - {at: 2s, power: {machine: db, do: freeze}}
  - {at: 2s, checkup: {}, as: look}
end: {when: look.end, at-most: 20min}
expect: [look.outcome == succeeded, db.state == frozen]
