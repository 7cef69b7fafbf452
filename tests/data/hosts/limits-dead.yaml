name: a VM that is taken from a dead host keeps the limits of its memory
extends: dead-world.yaml
vms: {db: {dynamic-memory: {maximum: 512KiB}}}
timeline:
  - {at: 1s, set-memory: {vm: db, maximum: 4MiB}}
  - {at: 2s, set-memory: {vm: db, priority: 7}}
  - {at: 3s, power: {machine: h1, do: crash}}
  - {at: 4s, force-luns: {vm: db, to: h2}, as: take}
  - {when: take.end, power: {machine: db, do: power-on}}
  - {at: 13s, power: {machine: h2, do: reboot}}
  - {at: 15s, set-memory: {vm: db, maximum: 2MiB}, as: shrink}
end: {at: 16s}
expect: [db.state == running, shrink.cause == wrong-state]
