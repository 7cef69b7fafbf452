# yaml-language-server: $schema=../../../docs/orrery.schema.json
# Measured with a real QEMU: measured.csv has the figures. The link is slow enough to be the limit.
name: QEMU moves a VM over several connections ($case)
extends: ../../profiles/qemu-measured.yaml
vary:
  - {case: multifd-2, channels: 2}
  - {case: multifd-8, channels: 8}
networks:
  lan: {rate: 300Mbit/s}
nodes:
  node1..node2: {migration: {streams: $channels}}
vms:
  vm: {memory: 512MiB, guest: {writers: [{start: 2MiB, pages: 64MiB, touch: 2000/s}]}}
