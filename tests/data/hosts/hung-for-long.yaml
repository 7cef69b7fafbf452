name: an order that has failed at a host that hangs has no effect later
extends: dead-world.yaml
vary:
  then: [{at: 6min, power: {machine: h1, do: thaw}}, {at: 1min, power: {machine: h1, do: reboot}}]
  order:
    - {at: 2s, power: {machine: db, do: power-off}, as: order}
    - {at: 2s, power: {machine: db, do: pause}, as: order}
    - {at: 2s, live-migrate: {vm: db, to: h2}, as: order}
    - {at: 2s, power: {machine: db, do: reboot}, as: order}
    - {at: 2s, drain: h1, as: order}
timeline:
  - {at: 1s, power: {machine: h1, do: freeze}}
  - $order
  - $then
end: {at: 7min}
expect:
  - order.cause == node-down or order.cause == node-lost
  - db.state == running and db.node == h1
