# A storage network is lost in some way, and returns. No drive misses a write.
extends: ../life.yaml
vary:
  - {fault: {link: hv1/smb1, down: true, for: 15s}}
  - {fault: {link: hv3/smb2, down: true, for: 15s}}
  - {fault: {link: hv1/smb1, loss: 100%, direction: to, for: 15s}}
  - {fault: {link: hv1/smb2, loss: 100%, direction: from, for: 15s}}
  - {fault: {switch: smb1, crash: true, for: 15s}}
  - {fault: {link: hv1/smb2, loss: 50%, for: 24s}}
timeline: [{at: 5100ms, fault: $fault}]
expect:
  - {always: each(prod/*.health == healthy)}
  - each(db*.io.longest-stall < 3s) and each(prod/*.repaired == 0B)
