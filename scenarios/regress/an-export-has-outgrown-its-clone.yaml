# The original has grown, and its export is intact. The import fails, and must not call it broken.
name: an export has outgrown its clone
nodes:
  node1: {memory: 64MiB, disks: [{size: 10GiB, model: sas-7200}]}
vms:
  web1..web2: {node: node1, memory: 256KiB, disks: [{size: 4MiB, as: part}]}
accept: [added-faults]
timeline:
- {at: 2s, export: web1, as: template}
- {when: template.end, import: {vm: web2, from: template}}
- {at: 300ms, power: {machine: web1, do: crash}, as: fuzz3}
- {when: fuzz3.end, delay: 1s, power: {machine: web1, do: power-on}, as: fuzz3-undo}
- {at: 300ms, resize-disk: {vm: web1, disk: 1, size: 5120KiB}, as: fuzz2}
end: {at: 5s}
expect:
- import1.outcome == failed
