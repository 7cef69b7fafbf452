# yaml-language-server: $schema=../../docs/orrery.schema.json
# Up to 2012 R2 all VMs with a dynamic disk are paused when less than 200 MB are free. Later only the
# VM is whose write finds no room. In Windows none resumes by itself.
name: a volume runs full, and is extended
extends: worlds/office.yaml
vary:
  - {version: none, calm: running, grow: running}
  - {version: 2012-r2, calm: paused, grow: paused}
  - {version: 2016, calm: running, grow: paused}
clusters:
  office: {version: $version, volumes: {Volume1: {size: 560MiB}}}
vms:
  grow:
    cluster: office
    node: node1
    memory: 16MiB
    disks: [{size: 256MiB, place: office/Volume1, as: vhd}]
    guest: {io: [{rate: 4/s, size: 1MiB, order: sequential, writes: 100%}]}
  calm:
    cluster: office
    node: node3
    memory: 16MiB
    disks: [{size: 1GiB, place: office/Volume1, as: vhd}]
timeline:
  - {at: 3s, put-file: {volume: office/Volume1, path: a.iso, size: 280MiB}}
  - {at: 45s, extend-volume: {volume: office/Volume1, size: 2GiB}}
  - {at: 50s, put-file: {volume: office/Volume1, path: b.iso, size: 1MiB}, as: look}
  - {at: 55s, power: {machine: grow, do: resume}}
end: {at: 1min}
expect:
  - {within: 3s, after: look.start, holds: grow.state == $grow and calm.state == $calm}
  - grow.io.pauses == 1 and grow.state == running and db.io.pauses == 0
accept: [failed-order/power1]
