# With TCG, QEMU 11.1.3 misses writes of a busy guest before the switch to post-copy, so the guest goes on with stale pages.
# This needs no fault. The control is QEMU 10.0. hunt/qemu.yaml says how to get the release.
extends: hunt/qemu.yaml
name: post-copy brings the pages that the guest wrote during pre-copy
vary:
  mode: {pre-copy: null, multifd: null}
  accel: {kvm: null}
  qemu: {sid: /usr/local/bin/qemu-system-x86_64, backports: /usr/bin/qemu-system-x86_64}
images:
  host: {debian: [qemu-system-x86/bookworm-backports, python3]}
vms:
  host1..host2:
    guest:
      kvm: false
      services:
        qemu:
          run: >
            exec python3 -S /qemu-manager.py
            $qemu -accel $accel -nodefaults -display none -no-reboot
            -m 4104k -kernel /checker -append "pages=64 pause=0" -serial stdio
          env: {POSTCOPY_AFTER: "1", LIMIT_SECONDS: "2", PARAMETERS: '{"downtime-limit": 300}'}
