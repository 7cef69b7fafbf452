# The controller went on giving signs of life through the enclosure, so the other never took over.
networks: {san: 1Gbit/s}
sans: {array: {portals: [san], controllers: 2, disks: [1GiB], luns: {one: 64MiB}}}
nodes: {node1: {memory: 16MiB, nics: [san]}}
vms:
  db: {node: node1, memory: 128KiB, disks: [{size: 2MiB, place: array/one}], guest: {io: [{writes: 50%, rate: 2/s}]}}
timeline:
  - {at: 10s, fault: {link: array/controller1/san, down: true}, as: cut}
  - {when: cut.start, checkup: {unharmed: true}, as: look}
expect: [look.outcome == succeeded, db.io.failed == 0]
