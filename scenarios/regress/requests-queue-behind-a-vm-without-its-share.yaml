# One VM's requests took all workers. The other's pause limit began only after the first had passed, and held up both.
name: a cluster keeps its VMs on shares
networks: {cluster: 1Gbit/s, storage: 1Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 1
    disks: [{size: 1GiB, model: flash-protected}]
    shares: {smb: {size: 256MiB, continuous: true}, nfs: {size: 256MiB, protocol: nfs}}
nodes:
  node1..node2: {memory: 256MiB, nics: [cluster, storage]}
clusters:
  office: {nodes: node*, witness: none, share-pause-limit: 30min, quorum: dynamic-nodes}
vms:
  db1:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/smb, as: vhd}]
    guest:
      ledgers: [{every: 1s, records: 64}]
      io:
      - {size: 12KiB, align: 4KiB, writes: 70%, rate: 1/s, start: 278528B, span: 272KiB, burst: 8, depth: 32, fua: 0%}
  db2: {cluster: office, memory: 1MiB}
  db3:
    cluster: office
    memory: 1MiB
    disks: [{size: 8MiB, place: filer/nfs, as: vhd}]
    guest: {io: [{writes: 50%, rate: 4/s, span: 32KiB, size: 512B, burst: 8, depth: 32, fua: 0%}]}
thresholds: {disk-workers: 16}
timeline:
- {at: 8s, move-storage: {vm: db3, to: filer/smb}}
- {at: 32.2s, checkup: {new-order: false}, as: last-look1}
- {when: last-look1.end, fault: {link: "node1/storage", down: true}, as: last-step1}
- {when: last-step1.start, checkup: {unharmed: true}, as: last-look2}
end: {at: 50min}
