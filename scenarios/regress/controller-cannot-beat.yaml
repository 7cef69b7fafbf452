# A controller whose store is full has to stand down when the other takes over, and must not report
# the reservations that it knew before.
name: controller cannot beat
networks:
  san: {rate: 1Gbit/s, delay: 1ms}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 3s
    disks: [{size: 8GiB, model: sas-7200, lazy-cache: true}]
    luns: {one: 1GiB, two: 1GiB}
nodes:
  a1..a2: {memory: 32MiB, nics: [san]}
clusters:
  main:
    nodes: a*
    version: none
    isolation: 0s
    volumes: {One: {lun: array/one, write-through: false}, Two: array/two}
timeline:
- {at: 20ms, fault: {machine: array/controller1, store-full: true, for: 20s}, as: step7}
end: {at: 20s}
