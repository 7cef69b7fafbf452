name: a VM that was left behind is told that the owner of its LUN is silent, and starts when that is back
extends: ../worlds/one-owner.yaml
timeline:
  - {at: 1s, live-migrate: {vm: busy, to: h2}}
  - {at: 4s, fault: {machine: h2, crash: true, for: 12s}}
  - {at: 6s, power: {machine: idle, do: power-on}, as: early}
  - {at: 18s, power: {machine: idle, do: power-on}, as: late}
end: {at: 25s}
expect:
  - sequence: [{record: action.ends, of: early, text: "*does not answer*"}, late.start, {record: vm.runs, of: idle}]
  - idle.state == running and idle.io.failed == 0
