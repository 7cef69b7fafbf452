# A write lands while its controller is frozen, and the LUN then changes its owner. The oracle
# 'fences' dated the write to the thaw, and raised a false alarm.
name: a controller thaws after its LUN has changed hands
networks: {storage2: 1Gbit/s}
sans:
  array:
    portals: [storage2]
    controllers: 2
    path-timeout: 4s
    disks: [{size: 20GiB, model: sas-7200}]
    luns: {vms: 4GiB, own: 1GiB, quorum: 1GiB}
nodes:
  node1..node2: {memory: 256MiB, nics: [storage2]}
clusters:
  office: {nodes: node*, witness: array/quorum}
vms:
  db: {cluster: office, memory: 1MiB}
  mail: {cluster: office, memory: 1MiB, disks: [{size: 16MiB, place: array/own}]}
accept: [added-faults]
timeline:
- {at: 20s, quick-migrate: {vm: mail, to: node1}, as: quick}
- {when: quick.step == save, delay: 1ms, fault: {machine: array/controller1, freeze: true, for: 10s}, as: fuzz2}
end: {at: 50s}
expect: [mail.state == running]
