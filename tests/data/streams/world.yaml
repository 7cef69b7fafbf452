networks:
  smb1..smb2: 1Gbit/s
  slow: 100Mbit/s
nodes:
  node1..node2: {memory: 1GiB, cores: 8, nics: [smb1, smb2, slow], migration: {transport: smb, switch-over: 20ms}}
policy: {threshold: 1ms, rounds: 3}
vms:
  web:
    node: node1
    memory: 16MiB
    guest: {content: {zero: 10%, compressible: 50%}, writers: [{pages: 16MiB, touch: 3000/s}]}
timeline:
  - {at: 10s, live-migrate: {vm: web, to: node2}, as: move}
end: {at: 90s}
