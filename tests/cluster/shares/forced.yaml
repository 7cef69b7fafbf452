# S4: an administrator gives up a source that is only cut off. The VM then runs twice, but the source does not get the disk back.
name: a forced target keeps the file that it has taken over
extends: lone.yaml
file-servers: {filer: {shares: {vms: {protocol: smb, continuous: true}}}}
vms: {db: {disks: [{size: 8MiB, place: filer/vms}]}}
timeline:
  - {at: 1s, live-migrate: {vm: db, to: node2}, as: move}
  - {call: {machine: node2, name: rt_store_put, object: migration/*}, fault: {link: node1/lan, down: true, for: 30s}}
  - {at: 3s, force-resume: {vm: db, node: node2}}
end: {at: 25s}
