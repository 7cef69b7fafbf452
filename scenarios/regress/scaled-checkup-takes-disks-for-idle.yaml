# yaml-language-server: $schema=../../docs/orrery.schema.json
# The scale slows a load to one request in 64 s. The checkup took its disk for idle and ended at
# once, so no plan of a scaled search had a full checkup.
name: a scaled checkup waits for an answer from each disk
scale: 64
networks: {san: 1Gbit/s}
sans: {array: {portals: [san], controllers: 2, disks: [{size: 1GiB}], luns: {one: 512MiB}}}
nodes: {node1: {memory: 4GiB, nics: [san]}}
vms: {db: {node: node1, memory: 128MiB, disks: [{size: 256MiB, place: array/one}], guest: {io: [{rate: 1/s}]}}}
timeline: [{at: 15s, checkup: {}, as: look}]
end: {when: look.end, at-most: 1h}
expect:
  - look.outcome == succeeded
  - look.duration > 30s
accept: [doubtful-estimate]
