# The destination loses power for good. If that happens in stop-and-copy, the guest stays paused at the source,
# which fails the oracle survival. In the control it happens in pre-copy.
extends: ../templates/libvirt.yaml
name: libvirt leaves a guest paused
vary:
  disk: {shareable: null}
  step: [stop-copy, pre-copy]
timeline:
  - {when: guest.migration.step == $step, power: {machine: host2, do: crash}}
end: {then: 2min}
accept: [failed-command/move]           # The fault is meant to break the migration.
