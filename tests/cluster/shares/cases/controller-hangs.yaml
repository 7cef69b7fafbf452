# A controller hangs with writes that it has received, and wakes long after the other has taken over.
name: a controller that was replaced writes nothing
extends: ../base.yaml
vms:
  db: {guest: {io: [{writes: 100%, rate: 200/s, depth: 8, start: 4MiB, span: 64KiB}]}}
file-servers:
  filer: {shares: {vms: {protocol: nfs}}}
timeline:
  - {at: 1s, fault: {machine: filer/controller1, freeze: true, for: 12s}}
end: {at: 13100ms}
expect:
  - filer/vms.takeovers == 1 and db.io.failed == 0 and db.restarts == 0
