# If the migration's connection is reset during post-copy, the destination's libvirtd 11.3 dies of SIGSEGV.
# In the control the reset comes during pre-copy, and the guest stays at the source.
extends: hunt/kvm-backports.yaml
name: libvirt survives a reset in post-copy
vary:
  - {step: post-copy, options: --postcopy --postcopy-after-precopy, cache: none, pages: 1024}
  - {step: pre-copy, options: --postcopy --postcopy-after-precopy, cache: none, pages: 1024}
timeline:
  - when: guest.migration.step == $step
    delay: 100ms
    fault: {connection: {from: host1, to: host2, port: 49152}, tcp-reset: true, for: 1ms}
accept: [failed-command/move]           # The fault is meant to break the migration.
