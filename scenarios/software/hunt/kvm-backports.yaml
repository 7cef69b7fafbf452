# The template kvm with the backports of Debian 12: QEMU 10.0, libvirt 11.3, and Linux 6.12 as the guest.
# That libvirt has its lock manager in two packages of its own.
extends: ../../templates/kvm.yaml
name: KVM migrates a guest with $mode and a newer QEMU
images:
  host:
    debian: [systemd-sysv, dbus, udev, openssh-server, libvirt-daemon-system, libvirt-clients, qemu-system-x86/bookworm-backports,
             libvirt-daemon-lock/bookworm-backports, libvirt-daemon-plugin-lockd/bookworm-backports,
             open-iscsi, nfs-kernel-server, iproute2, linux-image-cloud-amd64, tiny-initramfs, python3-minimal]
