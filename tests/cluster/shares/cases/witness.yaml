# Two nodes and a witness share. The server changes its controller, and then a node dies.
name: a witness share follows its server's controllers
extends: ../base.yaml
file-servers:
  filer: {shares: {quorum: 16MiB}}
clusters:
  office: {nodes: [node1, node2], quorum: static, witness: filer/quorum}
timeline:
  - {at: 1s, fault: {machine: filer/controller1, crash: true}}
  - {at: 10s, fault: {machine: node2, crash: true}}
end: {at: 40s}
expect:
  - office.quorum and office.witness.state == online
  - db.node == node1 and db.state == running and db.ledger.missing == 0
