# The target waited for the command's data for ever.
name: a command is aborted by a target reset, and then by its initiator
networks: {lan: 1Gbit/s}
sans:
  array:
    portals: [lan]
    disks: [{size: 1GiB, model: sas-7200, atomic: 4KiB}]
    luns: {vms: 128MiB}
nodes:
  node1: {memory: 64MiB, nics: [lan]}
clusters:
  office: {nodes: node*, volumes: {Volume1: {lun: array/vms, size: 64MiB}}}
accept: [added-faults]
timeline:
- {at: 1s, fault: {link: array/controller1/lan, flap: {down: 4s, up: 1s}, for: 6s}, as: fuzz7}
- {at: 1s, fault: {link: "*/lan", delay: 1s, direction: to, for: 40s}, as: fuzz9}
- {at: 41s, fault: {machine: array, target-reset: true, for: 1ms}, as: fuzz12}
end: {at: 200s}
