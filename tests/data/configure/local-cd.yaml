# An image on the node's own drive ties the VM to that node until it is ejected.
extends: base.yaml
vms: {web: {cds: hv1}}
timeline:
  - {at: 3s, move-vm: web, as: tied}
  - {at: 4s, configure: {part: web, set: {cds: []}}}
  - {at: 5s, move-vm: web, as: free}
end: {at: 2min}
expect: [tied.outcome != succeeded, free.outcome == succeeded]
