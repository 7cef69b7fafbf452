# The file server also has an address on the office network. SMB goes on there, and an NFS 3 mount waits.
name: only the storage switch of a share fails
vary:
  - {protocol: nfs, controllers: 1, least: 40s, most: 60s}
  - {protocol: nfs, controllers: 2, least: 40s, most: 60s}
  - {protocol: smb, controllers: 1, least: 0s, most: 10s}
networks: {office: 1Gbit/s, storage: 10Gbit/s}
file-servers:
  filer:
    portals: [storage, office]
    controllers: $controllers
    disks: [1GiB]
    shares: {vms: {protocol: $protocol, size: 256MiB}}
nodes: {host: {memory: 64MiB, nics: [office, storage]}}
vms:
  db: {node: host, memory: 1MiB, disks: [{size: 4MiB, place: filer/vms}], guest: {io: [{rate: 5/s, writes: 50%}]}}
timeline:
  - {at: 5s, fault: {switch: storage, crash: true, for: 41s}}
end: {at: 70s}
expect:
  - db.io.longest-stall >= $least and db.io.longest-stall < $most
  - db.io.failed == 0
