# A node hangs with a write that has no answer. It wakes when its VM has run elsewhere and is off,
# so no open of a higher version is in its way.
name: a fenced node that gets the file does not write to it
extends: ../base.yaml
timeline:
  - {at: 1s, fault: {link: node2/storage, down: true, for: 15s}}
  - {at: 1500ms, fault: {link: node2/cluster, down: true}}
  - {at: 1500ms, fault: {machine: node2, freeze: true, for: 20s}}
  - {at: 15s, power: {machine: db, do: power-off}}
end: {at: 40s}
expect:
  - db.failovers == 1
