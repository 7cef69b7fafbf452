# The VM started again with its node.
name: a VM is switched off while its node waits to shut down, and the node crashes
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 256MiB, nics: [lan], disks: [{size: 1GiB, model: sas-7200}]}
vms:
  db: {node: node1, memory: 1MiB, starts-with-node: true}
  big: {node: node1, memory: 64MiB, stop-action: save}
timeline:
  - {at: 1s, shut-down: {machine: node1}, outcome: failed}
  - {at: 1.1s, power: {machine: db, do: power-off}, as: stop}
  - {at: 1.2s, fault: {machine: node1, crash: true, for: 1s}}
end: {at: 10s}
expect: [db.state == powered-down]
accept: [still-down/big]
