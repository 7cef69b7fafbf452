# yaml-language-server: $schema=../../docs/orrery.schema.json
# From 2012 on, redirected I/O uses all equal networks together.
name: redirected I/O on two networks
extends: worlds/office.yaml
vary:
  - {version: 2008-r2, least: 80MB, most: 130MB}
  - {version: 2012, least: 180MB, most: 260MB}
networks: {lan: 100Mbit/s, cluster: 100Mbit/s}
sans:
  array: {disks: [{size: 100GiB, model: flash}]}
clusters:
  office:
    version: $version
    networks: {lan: cluster, cluster: cluster}
    volumes: {Volume1: {coordinator: node3}}
vms:
  db:
    disks: [{size: 64MiB, used: 64MiB, place: office/Volume1}]
    guest: {io: [{size: 64KiB, depth: 4}]}
timeline:
  - {at: 0s, redirect: office/Volume1}
end: {at: 9s}
expect:
  - db.io.read > $least and db.io.read < $most
