# An OCFS2 node resets itself when it could not write its disk heartbeat for 60 s. Without multipath's fast_io_fail_tmo,
# open-iscsi holds the requests of a lost path for 120 s. So the node fences itself although its other path works.
extends: ../templates/ocfs2.yaml
name: OCFS2 survives the loss of one path
vary: {tmo: ["off", "5"]}
vms:
  fs1..fs2: {guest: {services: {multipath: {env: {FAST_IO_FAIL_TMO: $tmo}}}}}
expect:
  # A node that has lost all paths is right to fence itself. multipathd tests a working path at least every 20 s.
  # So is one that has lost quorum, whose heartbeat goes on until the reset.
  - fs1.resets == 0 or fs1.iscsi.longest-gap > 30s or fs1.iscsi.longest-write-gap < 60s
  - fs2.resets == 0 or fs2.iscsi.longest-gap > 30s or fs2.iscsi.longest-write-gap < 60s
