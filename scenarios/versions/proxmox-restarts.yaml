# yaml-language-server: $schema=../../docs/orrery.schema.json
# With `version: proxmox` a guest that crashes restarts on its node, however often it does.
name: Proxmox VE restarts a guest in place
extends: ../proxmox/worlds/lab.yaml
timeline:
  - {at: 5s, every: 5s, times: 4, power: {machine: db, do: crash}}
end: {at: 30s}
expect:
  - db.restarts == 4 and db.failovers == 0 and db.state == running
