# yaml-language-server: $schema=../../docs/orrery.schema.json
# Hyper-V pauses a VM whose local disk runs full, and leaves it to an administrator to resume it.
name: a thin local disk runs full, and gets more space
vary:
  - {version: none, state: running, fails: true}
  - {version: 2016, state: paused, fails: false}
nodes:
  host: {memory: 1GiB, disks: [{size: 10GiB, space: 16MiB}], version: $version}
vms:
  grow:
    node: host
    memory: 16MiB
    disks: [256MiB]
    guest: {io: [{rate: 4/s, size: 1MiB, order: sequential, writes: 100%}]}
timeline:
  - {at: 70s, add-space: {disk: host/disk1, size: 1GiB}}
  - {at: 74s, add-space: {disk: host/disk1, size: 1MiB}, as: look}
  - {at: 75s, power: {machine: grow, do: resume}}
end: {at: 80s}
expect:
  - {within: 500ms, after: look.start, holds: grow.state == $state}
  - grow.state == running and (grow.io.failed > 0) == $fails
accept: [failed-order/power1]
