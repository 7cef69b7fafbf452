name: a VM is paused when its share is full
extends: ../base.yaml
vary: {protocol: [smb, nfs]}
file-servers:
  filer: {shares: {vms: {size: 64MiB, protocol: $protocol}}}
vms:
  db:
    disks: [{size: 1GiB, place: filer/vms, as: vhd}]
    guest: {io: [{writes: 100%, rate: 50/s, start: 4MiB}]}
end: {at: 10s}
expect:
  - db.state == paused and db.io.pauses > 0 and db.io.failed == 0
