# This is libvirt-paused.yaml under KVM, with the guest's disk on the SAN.
# Here the guest goes on at the source after half a minute, so both cells should pass.
extends: ../templates/kvm.yaml
name: libvirt leaves a KVM guest paused
vary:
  - {step: stop-copy, options: "", cache: none, pages: 128}
  - {step: pre-copy, options: "", cache: none, pages: 128}
timeline:
  - {when: guest.migration.step == $step, power: {machine: host2, do: crash}}
accept: [failed-command/move]           # The fault is meant to break the migration.
