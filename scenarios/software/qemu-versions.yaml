# A guest moves from QEMU 7.2 to QEMU 10 and back, as in an upgrade that is rolled back.
# Both need the same version of the machine type. The name `pc` means another one to each, so the second cell fails.
extends: qemu-return.yaml
name: a guest with the machine type $machine moves between two versions of QEMU
vary:
  mode: {multifd: null, post-copy: null}
  machine: [pc-i440fx-7.2, pc]
images:
  newer:
    debian: [qemu-system-x86/bookworm-backports, python3]
    files:
      - {from: ../templates/qemu-manager.py, to: /qemu-manager.py}
      - {program: checker, to: /checker}
vms:
  host1: {guest: {services: &services {qemu: {env: {OPTIONS: -machine $machine}}}}}
  host2: {guest: {services: *services, image: newer}}
expect: [guest.moves == 2]
