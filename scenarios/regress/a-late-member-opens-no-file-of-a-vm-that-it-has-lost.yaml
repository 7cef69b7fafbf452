# a2 begins to open the journal, and hangs before its cluster admits it. By then the VM belongs to a3, and a2 must not
# format that file.
name: a late member opens no file of a vm that it has lost
networks:
  lan: {rate: 100Mbit/s, delay: 500us}
  san2: {rate: 1Gbit/s, delay: 5ms}
sans:
  a-array:
    portals: [san2]
    path-timeout: 10s
    disks: [{size: 8GiB, model: sas-7200, atomic: 512B}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
    paths: round-robin
nodes:
  a2: {memory: 16MiB, nics: [lan, san2]}
  a3: {memory: 16MiB, nics: [san2]}
  b1: {memory: 16MiB, nics: [lan], disks: [{size: 8GiB, model: sas-7200}]}
clusters:
  a:
    nodes: [a2, a3]
    witness: a-array/vote
    volumes:
      Two:
        lun: a-array/two
        after-limit: restart
        after-full: resume
        maintenance: pause
        write-through: false
        pause-after: 3s
        backup-saves: true
    heartbeat: {interval: 500ms, threshold: 3}
    isolation: 0s
    when-isolated: pause
vms:
  vm1:
    node: a2
    memory: 128KiB
    disks:
    - {size: 4MiB, as: vhd, bus: ide, place: a/Two}
    - {size: 4MiB, as: vhdx, bus: scsi, place: a/Two}
    cluster: a
    replica: {to: b1, every: 30s, points: 2, as: part, first-copy: done}
accept: [added-faults]
timeline:
- {at: 7340ms, resize-disk: {vm: vm1, disk: 2, size: 6MiB, side: primary}}
- {at: 3ms, fault: {machine: a2, freeze: true, for: 4s}, as: fuzz3}
end: {at: 10s}
