# With Linux 6.1, a write with O_APPEND on OCFS2 overwrites what another node has appended since the file was opened.
# This needs no fault. In the control, fs1 asks for the size of the file before it writes.
extends: ../templates/ocfs2.yaml
name: OCFS2 keeps the appends of two nodes
vary:
  size: {stale: "true", fresh: stat -c %s /mnt/log}
timeline:
  - when: writes.start
    as: slow
    exec:
      vm: fs1
      run: |
        exec 3>>/mnt/log && sleep 4 && $size && echo fs1 >&3
        uname -v && cat /mnt/log && grep -q fs1 /mnt/log && grep -q fs2 /mnt/log
  - {when: writes.start, delay: 2s, as: quick, exec: {vm: fs2, run: echo fs2 >>/mnt/log && sync /mnt/log}}
expect: [quick.status == 0, slow.status == 0]
