# The LUN stayed in transit for a VM that never came, so the VMs of its owner could not start.
name: a LUN that was handed to a node which has not taken it goes to the next VM that starts
extends: ../worlds/one-owner.yaml
vary:
  asker:
    dies: {at: 5.2s, fault: {machine: h1, crash: true}}
    hangs: {at: 5.2s, fault: {machine: h1, freeze: true, for: 15s}}
    is-cut-off: {at: 5.2s, fault: {link: h1/san, down: true, for: 15s}}
  owner:
    stays: {at: 10s, power: {machine: far, do: power-off}}
    reboots: {at: 10s, fault: {machine: h2, crash: true, for: 1s}}
timeline:
  - {at: 1s, live-migrate: {vm: busy, to: h2}}
  - {at: 4s, power: {machine: busy, do: power-off}}
  - {at: 5s, power: {machine: idle, do: power-on}}
  - $asker
  - $owner
  - {at: 13s, power: {machine: busy, do: power-on}}
end: {at: 45s}
expect:
  - busy.state == running and busy.io.failed == 0 and busy.ledger.missing == 0
  - idle.state != running
