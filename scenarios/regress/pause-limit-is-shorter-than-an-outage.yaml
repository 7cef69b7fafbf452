# The volume turns its VM off as its settings say. The oracle bystander called that a harm without a cause.
name: pause limit is shorter than an outage
networks:
  lan: {rate: 1Gbit/s, delay: 5ms}
  san1: {rate: 1Gbit/s, delay: 5us}
sans:
  a-array:
    portals: [san1]
    path-timeout: 4s
    disks: [{size: 8GiB, model: sas-7200, atomic: 512B}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
nodes:
  a2: {memory: 16MiB, nics: [lan, san1]}
clients:
  share: {nics: [lan]}
clusters:
  a:
    nodes: [a2]
    witness: share
    volumes:
      One:
        lun: a-array/one
        after-limit: restart
        after-full: resume
        maintenance: pause
        write-through: false
        pause-after: 3s
        pause-limit: 4s
    isolation: 0s
    version: 2022
    on-shutdown: wait
vms:
  vm2:
    node: a2
    memory: 1MiB
    disks: [{size: 2MiB, as: part, bus: scsi, place: a/One}]
    backup-service: false
    cluster: a
accept: [added-faults]
timeline:
- {at: 10s, fault: {machine: a-array, crash: true, for: 10s}, as: fuzz2}
end: {at: 50s}
