#!/bin/sh
# The work of kvm.yaml. The guest has Debian's cloud kernel too, and the host's command line, and mounts the same root. tools/bench/bench_kvm.h lists the marks.
set -e
echo mark

work='gzip </usr/bin/gzip >/dev/null; cat /usr/bin/perl >/dev/null; echo mark; gzip </usr/bin/perl >/dev/null; echo mark'
drivers='virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci virtio_blk'
mkdir -p /tmp/root/dev /tmp/root/image && cd /tmp/root
cp /.orrery/busybox .
for driver in $drivers; do
    cp "$(find /.orrery/image/root/usr/lib/modules/*/kernel/drivers -name "$driver.ko")" .
done
cat >init <<END
#!/busybox sh
/busybox mount -t devtmpfs dev /dev
for driver in $drivers; do /busybox insmod /\$driver.ko; done
/busybox mount -t ext4 -o ro /dev/vda /image && /busybox mount --bind /dev /image/root/dev &&
    echo mark && /busybox chroot /image/root /bin/sh -ec '$work'
/busybox poweroff -f
END
chmod +x init
find . | ./busybox cpio -o -H newc >/tmp/initrd

sh -ec "$work"
exec qemu-system-x86_64 -accel kvm -cpu host -m 128 -nodefaults -display none -no-reboot -serial stdio \
    -kernel /boot/vmlinuz-* -initrd /tmp/initrd -append "$(cat /proc/cmdline) rdinit=/init" \
    -drive file=/dev/vda,format=raw,if=virtio,readonly=on
