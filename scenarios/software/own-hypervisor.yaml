# A hypervisor of one's own migrates a guest with KVM's log of dirty pages. Without its final round, the guest loses writes.
# docs/guides/testing/kvm.md explains the parts.
name: a small hypervisor migrates its guest
vary: {final: ["true", "false"]}
networks: {lan: 1Gbit/s}
nodes:
  node1..node2: {memory: 4GiB, nics: [lan]}
images:
  host:
    debian: [qemu-system-x86, python3]  # It needs no QEMU, but shares this list with the template qemu.
    files: [{from: own-hypervisor.py, to: /hypervisor.py}]
resources: {guest: {}}
vms:
  host1..host2: {node: node1..node2, memory: 256MiB, nics: [lan], guest: {image: host, kvm: true}}
timeline:
  - {when: each(host*.ready), exec: {vm: host2, run: python3 -S /hypervisor.py receive}, as: wait}
  - {when: wait.start, delay: 1s, exec: {vm: host1, run: FINAL_ROUND=$final python3 -S /hypervisor.py send host2}, as: move}
end: {when: move.end, at-most: 1min}
expect: [guest.migration.outcome == succeeded, guest.holder == host2]
