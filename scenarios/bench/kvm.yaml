# The rows kvm-boot and kvm-gzip of `orrery bench`: Debian's kernel boots and compresses a file, directly and under KVM.
name: Linux directly and under KVM
nodes: {node1: {memory: 4GiB}}
images:
  host:                                 # These are the packages of the template kvm.
    debian: [systemd-sysv, dbus, udev, openssh-server, libvirt-daemon-system, libvirt-clients, qemu-system-x86, open-iscsi,
             nfs-kernel-server, iproute2, linux-image-cloud-amd64, tiny-initramfs, python3-minimal]
    resume: false
    files: [{from: kvm.sh, to: /kvm.sh}]
vms:
  host: {node: node1, memory: 512MiB, guest: {image: host, kvm: true}}
timeline: [{when: host.ready, exec: {vm: host, run: sh /kvm.sh, timeout: 1min}, as: work}]
end: {when: work.end, at-most: 2min}
expect: [work.status == 0]
