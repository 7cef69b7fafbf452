# What the cases of backup chains extend: a VM that scatters its writes, and a repository.
extends: base.yaml
nodes:
  vault: {memory: 1GiB, nics: [cluster], disks: [{size: 1GiB, model: flash, lazy-cache: true}]}
vms:
  db:
    disks: [{size: 64MiB, used: 48MiB, place: office/Volume1, as: vhdx, bus: scsi}]
    guest: {io: [{writes: 80%, rate: 2/s, flush-every: 3}]}
end: {at: 30s}
