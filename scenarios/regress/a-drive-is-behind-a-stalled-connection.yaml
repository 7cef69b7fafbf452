# Long frames are lost while heartbeats pass, so TCP waits ever longer to repeat a reply. The coordinator has to
# connect anew, or the volume stays offline for 50 s after the fault.
name: a drive is behind a stalled connection
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
nodes:
  node1..node2:
    memory: 16MiB
    nics: [lan]
    disks: [{size: 64MiB, model: nvme, lazy-cache: true}]
clusters:
  office:
    nodes: node*
    pool: {disks: node*/disk*, slab: 4MiB, region: 64KiB}
    volumes: {Volume1: {size: 16MiB, mirror: 2, coordinator: node1, backup-redirects: false}}
    isolation: 5s
    when-isolated: pause
    on-shutdown: save
vms:
  bystander:
    cluster: "office"
    memory: 128KiB
    disks: [{size: 1MiB, place: office/Volume1, used: 68KiB, as: vhd}]
    guest:
      io: [{writes: 50%, rate: 1/s, flush-every: 4, size: 28KiB, burst: 8, depth: 32, fua: 50%}]
accept: [added-faults]
timeline:
- {at: 7s, replace-disk: node2/disk1, outcome: refused}
- {at: 5s, fault: {machine: node1, reboot: true, for: 1ms}, as: fuzz1}
- {at: 5s, fault: {link: node1/lan, black-hole: 1400B, for: 53s}, as: fuzz4}
end: {at: 200s}
expect: [office/Volume1.health == healthy, bystander.io.failed == 0]
