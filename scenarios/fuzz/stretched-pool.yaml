# For `orrery fuzz`: a pool at two sites. The file sets few keys, so that the search can draw the others.
name: a pool has copies at two sites
hard-guests: true
ranges:
  role: [cluster, cluster-and-client]
sites: {east: [node1, node2], west: [node3, node4]}
networks: {smb1..smb2: 1Gbit/s, office: 1Gbit/s}
nodes:
  node1..node4: {memory: 16MiB, nics: [smb1, smb2, office], disks: [64MiB]}
clients:
  share: {nics: [smb1]}
clusters:
  metro:
    nodes: node*
    witness: share
    networks: {smb1: $role, smb2: $role, office: none}
    pool: {disks: node*/disk*, fault-domain: site, slab: 5MiB}
    volumes: {Volume1: {size: 20MiB, mirror: 2}}
vms:
  db:
    cluster: metro
    memory: 128KiB
    disks: [{size: 2MiB, place: metro/Volume1}]
    guest: {io: [{writes: 50%, rate: 4/s}]}
timeline:
  - {at: 2s, redirect: metro/Volume1, outcome: succeeded}
  - {at: 4s, redirect: {volume: metro/Volume1, enable: false}, outcome: succeeded}
end: {at: 8s}
expect: [metro.quorum, db.state == running]
