name: a host that hangs carries out its orders when it thaws, in their order
extends: dead-world.yaml
timeline:
  - {at: 1s, fault: {machine: h1, freeze: true, for: 2s}}
  - {at: 1500ms, power: {machine: other, do: power-off}, as: stop}
  - {at: 1600ms, power: {machine: other, do: power-on}, as: start}
  - {at: 1700ms, power: {machine: other, do: pause}, as: rest}
  - {at: 1800ms, live-migrate: {vm: db, to: h2}, as: move}
end: {at: 6s}
expect:
  - never: h1.state == frozen and other.state == paused
  - stop.outcome == succeeded and start.outcome == succeeded and rest.outcome == succeeded
  - other.state == paused and move.outcome == succeeded
