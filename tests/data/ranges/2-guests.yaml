# Kinds of guests, and orders, that few other worlds have.
networks: {lan: 10Gbit/s}
nodes: {node1..node2: {cpu: amd/zen, memory: 1GiB, nics: [lan], disks: [1GiB]}}
vms:
  traced: {node: node1, memory: 256MiB, guest: {trace: {file: idle.pwt.gz}}}
  measured: {node: node1, memory: 16MiB, guest: {dirty: {rate: 1MB/s, long-rate: 500kB/s, long-interval: 10s, spread: 16MiB}}}
  elastic: {node: node1, memory: 8MiB, dynamic-memory: {minimum: 4MiB, maximum: 16MiB}}
  web: {node: node1, from: web}
timeline:
  - {at: 100ms, demand: {vm: elastic, size: 10MiB, for: 1s}}
  - {at: 200ms, set-memory: {vm: elastic, minimum: 2MiB, maximum: 32MiB}}
  - {at: 300ms, tcp-bulk: {from: node1, to: node2, bytes: 1MiB, from-disk: {rate: 1Gbit/s}, compress: {to: 50%, rate: 1Gbit/s}}}
  - {at: 500ms, set-migration: {node: node1, transport: smb}}
  - {at: 1s, drain: node1}
  - {at: 2s, remove-virtual-network: node1/lan}
end: {at: 3s}
