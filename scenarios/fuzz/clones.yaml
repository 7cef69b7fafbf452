# For `orrery fuzz`: a running VM is exported, and imported on another node.
name: export and import
hard-guests: true
ranges:
  format: [part, vhd]
networks: {lan: 100Mbit/s}
nodes:
  node1..node2: {memory: 64MiB, nics: [lan], disks: [{size: 10GiB, model: sas-7200}]}
vms:
  web1..web2:
    node: node1..node2
    memory: 256KiB
    nics: [lan]
    disks: [{size: 4MiB, as: $format}]
    guest: {ledgers: [{batch: 2, every: 1s, records: 64}]}
timeline:
  - {at: 2s, export: web1, as: template, outcome: succeeded}
  - {when: template.end, import: {vm: web2, from: template}, outcome: succeeded}
end: {at: 6s}
expect: [web1.state != paused]
