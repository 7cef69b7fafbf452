# On AMD's processors, Xen 4.17 loses the register CR2 of an HVM guest in a migration. This needs no fault.
# The guest keeps its step in CR2. The control keeps it in MM1, as the template's guest does.
extends: ../templates/xen.yaml
name: a migration keeps the guest's CR2
vary:
  register: {cr2: cr2=1, mm1: cr2=0}
vms:
  host1..host2:
    guest:
      services:
        xen:
          env: {SETTINGS: 'cmdline="mixed=1 pages=64 $register"'}
