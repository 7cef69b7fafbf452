# Without fencing of the resource, a primary that has lost its peer goes on alone. If it then fails, the stale side
# is promoted, and even protocol C has lost acknowledged writes. In the control, DRBD first has the peer excluded.
extends: ../templates/drbd.yaml
name: a stale side of DRBD is not promoted
vary: {fencing: [dont-care, resource-and-stonith]}
vms:
  store1..store2: {guest: {services: {drbd: {env: {FENCING: $fencing}}}}}
