# Writes that were sent again arrive long after that on the slow network, and are refused (P9).
extends: ../life.yaml
vms: {db1: {guest: {io: [{writes: 100%, rate: 40/s, depth: 8, span: 64KiB}]}}}
timeline:
  - {at: 5100ms, fault: {link: hv1/smb2, delay: 5s, direction: from, for: 10s}}
  - {at: 20s, fault: {switch: smb1, crash: true}}
  - {at: 21s, fault: {switch: smb2, crash: true}}
expect:
  - {always: each(prod/*.health == healthy)}
