# A node joins, hangs before it has claimed its first VM, and is fenced. The VM cannot go on with the files that it had open.
extends: ../small.yaml
timeline:
  - call: {machine: hv1, name: rt_store_put, in: log_store_save, object: cluster/log/*, after: cluster.quorum}
    fault: {machine: hv1, call-hangs: true, for: 6s}
clusters:
  prod: {pool: {disks: hv*/disk*}}
end: {at: 15s}
expect: [db.state == running and db.restarts == 1 and db.io.failed == 0]
