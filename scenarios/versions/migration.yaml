# yaml-language-server: $schema=../../docs/orrery.schema.json
# A move takes about three seconds beyond its copying, and seven in Proxmox VE. From 2012 R2 on
# memory is compressed. The nodes are in no cluster, and name their version themselves.
name: a VM moves over 1 Gbit/s
vary:
  - {version: none, takes: 1.15s, blackout: 0s}
  - {version: 2012, takes: 4.35s, blackout: 500ms}
  - {version: 2012-r2, takes: 3.65s, blackout: 500ms}
  - {version: proxmox, takes: 8.15s, blackout: 0s}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 1GiB, nics: [lan], version: $version}
vms:
  db: {node: node1, memory: 128MiB, guest: {content: {compressible: 100%}}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
expect:
  - move.total-time == $takes +- 5%
  - move.downtime >= $blackout and move.downtime - $blackout < 50ms
