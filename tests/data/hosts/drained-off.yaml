name: a host that is off is not empty, if it will start VMs
extends: dead-world.yaml
vary: {do: [crash, power-off]}
timeline:
  - {at: 1s, power: {machine: h1, do: $do}}
  - {at: 5s, drain: h1, as: empty}
  - {at: 6s, power: {machine: h1, do: power-on}}
end: {at: 10s}
expect: [empty.cause == node-down, empty.failed == 2, db.state == running]
