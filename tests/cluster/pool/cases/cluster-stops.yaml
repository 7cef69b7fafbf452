# After an orderly stop of the whole cluster nothing is repaired (P14).
extends: ../life.yaml
timeline:
  - {at: 5s, shut-down: prod, as: stop}
  - {at: 30s, power: {machine: hv1..hv3, do: power-on}}
  - {at: 50s, power: {machine: hv4, do: power-on}}
end: {at: 80s}
expect:
  - {within: 10s, after: stop.start, holds: prod/A.health == offline}
  - each(prod/*.health == healthy) and each(prod/*.repaired == 0B) and each(db*.state == running)
