# The row xen-migration of `orrery bench`. A search leaves its whole run without faults in the state cache,
# so this file has a seed of its own.
extends: ../templates/xen.yaml
seed: 417
