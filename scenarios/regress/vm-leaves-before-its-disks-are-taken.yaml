# A VM that stopped before its cluster had formed has files that are still being opened. Its node
# must close them before it gives the VM away.
name: vm leaves before its disks are taken
networks:
  lan: {rate: 100Mbit/s, delay: 500us}
  san2: {rate: 1Gbit/s, kind: sas}
sans:
  a-array:
    portals: [san2]
    link-down-timeout: 4s
    disks: [{size: 8GiB, model: flash, atomic: 512B}]
    luns: {one: 1GiB, two: 1GiB, vote: 512MiB}
    keeps-reservations: false
nodes:
  a1: {memory: 16MiB, nics: [lan, san2]}
  a2: {memory: 16MiB, nics: [lan, san2]}
  b1:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 8GiB, model: nvme, atomic: 512B, keeps: prefix}]
clients:
  share: {nics: [lan]}
clusters:
  a:
    nodes: [a1, a2]
    witness: share
    volumes:
      One:
        lun: a-array/one
        after-limit: restart
        after-full: resume
        maintenance: pause
        blank: false
        needs-coordinator: true
      Two:
        lun: a-array/two
        after-limit: restart
        after-full: resume
        maintenance: pause
        pause-limit: 4s
        backup-redirects: false
    isolation: 0s
    without-quorum: pause
    on-shutdown: save
vms:
  vm1:
    node: a2
    memory: 1MiB
    disks:
    - {size: 2MiB, as: vhdx, bus: ide, place: a/One}
    - {size: 2MiB, as: vhd, bus: scsi, place: a/One, used: 256KiB}
    - {size: 4MiB, as: vhdx, bus: scsi, place: a/One}
    cluster: a
    replica:
      to: b1
      every: 30s
      points: 1
      as: fixed-vhdx
      journal: {size: 16MiB}
      rate: 1Mbit/s
timeline:
- {at: 100us, fail-over: {vm: vm1, to: a1}}
- {at: 100us, power: {machine: vm1, do: crash}}
end: {at: 1s}
expect:
- reaches: a group leaves before its disks were taken
- vm1.node == a1 and vm1.state == running
