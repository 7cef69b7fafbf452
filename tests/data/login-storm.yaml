# For 12 s the array drops each connection just after its login. The initiators logged in again at
# once, 450,000 times, which kept the simulator busy for ten seconds.
networks: {lan: 1Gbit/s}
sans:
  array:
    portals: [lan]
    disks: [{size: 1GiB, model: sas-7200, atomic: 4KiB}]
    luns: {vms: 128MiB}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 64MiB}}}
seed: 272494
thresholds:
  log-entries: 4
  volume-requests: 4
  cached-blocks: 2
  array-commands: 2
  unflushed-writes: 4
  pending-blocks: 2
  merge-pieces: 2
  move-copies: 4
  replica-buffer: 16KiB
  replica-request: 16KiB
  recovery-point: 40s
timeline:
- {at: 1s, put-file: {volume: office/Volume1, path: a.iso, size: 1MiB}}
- {at: 2s, put-file: {volume: office/Volume1, path: new/c.iso, size: 20MiB}}
- {at: 3s, rename-file: {volume: office/Volume1, path: a.iso, to: b.iso}}
- {at: 4s, delete-file: {volume: office/Volume1, path: new/c.iso}}
- {call: {machine: "array/controller1", name: rt_read_bytes, in: "iscsi_read_header", task: "iSCSI worker", object: "port 3260"}, nth: 53, fault: {machine: array/controller1, call-fails: true, for: 12s}}
end: {at: 30s}
