# The VM stays paused, but no longer for want of a coordinator. The report has to name the full volume.
name: a volume comes back full
networks: {storage: 1Gbit/s}
sans:
  array:
    portals: [storage]
    path-timeout: 2s
    disks: [{size: 1GiB, model: flash, lazy-cache: true, keeps: subset}]
    luns: {vms: 64MiB}
    digests: true
nodes:
  node1..node3: {memory: 16MiB, nics: [storage]}
clusters:
  office:
    nodes: node*
    volumes:
      Volume1:
        lun: array/vms
        coordinator: node1
        write-through: true
        after-full: stay-paused
        pause-after: 3s
        pause-limit: 3s
        pause-below: 200MiB
        needs-coordinator: true
        backup-redirects: false
    spread-volumes: false
vms:
  db:
    cluster: office
    node: node3
    memory: 128KiB
    disks: [{size: 4MiB, place: office/Volume1, as: part, used: 68KiB}]
timeline:
- {at: 1s, fault: {link: "node2/*", down: true, for: 5s}, as: fuzz6}
- {at: 1s, move-volume: {volume: office/Volume1}, as: fuzz4, outcome: failed}
- {at: 1s, move-storage: {vm: db, to: office/Volume1, as: vhd, rate: 1Mbit/s}, as: fuzz7}
end: {at: 200s}
expect:
- db.io.pauses == 2
- db.state == paused
