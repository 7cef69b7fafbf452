# yaml-language-server: $schema=orrery.schema.json
# Your corrections of the inventory. `orrery import` never changes this file.
# Maps are merged key by key, a list replaces the imported one, and null removes a key.
extends: 'site-imported.yaml'

# nodes:
#   hv1: {memory: 256GiB}
# vms:
#   web: {guest: {dirty: 5MB/s}}
nodes: {hv1: {memory: 8GiB}}
