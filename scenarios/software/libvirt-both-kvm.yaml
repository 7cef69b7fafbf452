# This is libvirt-both.yaml under KVM, with the guest's disk on the SAN.
extends: ../templates/kvm.yaml
name: libvirt and KVM lose the last answer, and the disk is $disk
vary:
  - {disk: shareable, element: <shareable/>, options: "", cache: none, pages: 128}
  - {disk: exclusive, element: "", options: "", cache: none, pages: 128}
vms:
  host1..host2:
    guest:
      services:
        restart: {run: "sed -i 's|^ *</disk>|$element&|' /srv/guest/domain.xml && exec sh /kvm-restart.sh"}
timeline:
  - {when: guest.moves == 1, fault: {connection: {from: host1, to: host2, port: 16509}, tcp-reset: true}}
accept: [failed-command/move]           # The fault is meant to break the migration.
