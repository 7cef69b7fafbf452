# With Linux 6.1, an OCFS2 node whose disk stalls just after its mount never fences itself. The other node does, boots again and
# mounts alone. Then each holds the locks of one file, and a synced line is lost. In the control, the stall begins 4 s later.
extends: ../templates/ocfs2.yaml
name: OCFS2 keeps its data when the disk stalls after a mount
vary: {stall: {early: 500ms, late: 4500ms}}
vms:                                   # The lost path holds its requests, so both nodes stall.
  fs1..fs2: {guest: {services: {multipath: {env: {FAST_IO_FAIL_TMO: "off"}}}}}
timeline:
  - {when: writes.start, as: first, exec: {vm: fs2, run: echo first >/mnt/log && sync /mnt/log /mnt}}
  - {when: writes.start, delay: $stall, fault: {link: array/controller1/san2, down: true, for: 100s}}
  - when: writes.start
    delay: 85s
    as: second
    exec: {vm: fs1, timeout: 5min, run: mountpoint /mnt && echo second >>/mnt/log && sync /mnt/log}
  - {when: second.end, delay: 1min, as: third, exec: {vm: fs2, run: echo third >>/mnt/log && sync /mnt/log}}
  - {when: third.end, as: read, exec: {vm: fs2, run: uname -v && cat /mnt/log && grep -q second /mnt/log}}
end: {when: read.end and writes.end, at-most: 15min}
expect: [first.status == 0, second.status == 0, third.status == 0, read.status == 0]
report: [fs1.resets, fs2.resets]
