# The node opens the file before the database has an entry for its VM, and loses power.
name: an open from the time when the cluster formed does not keep its VM out
extends: ../base.yaml
file-servers:
  filer: {shares: {vms: {continuous: true}}}
vms:
  db: {node: node1}
timeline:
  - {call: {machine: node1, name: rt_store_put, in: log_store_save, after: cluster.quorum}, fault: {machine: node1, call-hangs: true, for: 1s}}
  - {at: 1s, fault: {machine: node1, crash: true, for: 1s}}
end: {at: 30s}
expect:
  - db.state == running and db.io.longest-stall < 10s
