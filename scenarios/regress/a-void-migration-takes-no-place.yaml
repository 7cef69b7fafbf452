# node2 still waits for the crashed source when that is back. The return must not queue behind this.
name: a void migration takes no place
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
nodes:
  node1..node2: {memory: 8MiB, nics: [lan]}
clusters:
  office:
    nodes: node*
    witness: none
    quorum: dynamic
    heartbeat: 500ms
    on-shutdown: fail-over
    clock-error: 200000ppm
vms:
  web1..web3: {cluster: office, memory: 1MiB}
policy: qemu
accept: [added-faults]
timeline:
- {at: 1s, drain: {node: node1, parallel: 1}, as: fuzz3, outcome: failed}
- {when: fuzz3.end, return: fuzz3, as: fuzz3-undo}
- {call: {machine: "node1", name: rt_vm_disks_release, in: "migration_source_release_disks", task: "live-migration", after: "migration.step disks"}, nth: 2, fault: {machine: node1, crash: true, for: 130s}, as: fuzz4}
end: {at: 200s}
expect:
- fuzz3-undo.outcome == succeeded
