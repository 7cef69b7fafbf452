# The template kvm, with the QEMU of Debian 12's backports.
extends: ../../templates/kvm.yaml
name: KVM migrates a guest with $mode and a newer QEMU
images:
  host:
    debian: [systemd-sysv, dbus, udev, openssh-server, libvirt-daemon-system, libvirt-clients, qemu-system-x86/bookworm-backports,
             open-iscsi, nfs-kernel-server, iproute2, linux-image-cloud-amd64, tiny-initramfs, python3-minimal]
