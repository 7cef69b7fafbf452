#!/bin/sh
# Packs the initial RAM disk of the guest that runs kvm-guest.py, from the programs and the kernel of this VM's image.
# The guest has the address 10.0.1.200, unless its kernel's command line has address=ADDRESS.
# usage: kvm-pack-guest.sh PROGRAM [kvm_devices.py] >initrd
set -eu

root=$(mktemp -d)
mkdir "$root/dev" "$root/proc" "$root/sys"
cp "$1" "$root/kvm-guest.py"
wanted='virtio_ring virtio virtio_pci_legacy_dev virtio_pci_modern_dev virtio_pci virtio_blk failover net_failover virtio_net'
if [ $# -gt 1 ]; then
    cp "$2" "$root"
    wanted="$wanted msr"
    # That module needs ctypes and mmap, which the package python3-minimal lacks.
    extensions=$(ls /usr/lib/python3.*/lib-dynload/_ctypes.*.so /usr/lib/python3.*/lib-dynload/mmap.*.so)
    # shellcheck disable=SC2046,SC2086
    cp -L --parents $extensions $(ldd $extensions | grep -o ' /[^ ]*' | sort -u) /usr/lib/python3.*/ctypes/__init__.py \
        /usr/lib/python3.*/ctypes/_endian.py /usr/lib/python3.*/struct.py /usr/lib/python3.*/types.py "$root"
fi
cp /.orrery/busybox "$root"
cd "$root"

# Newer kernels have some of these built in, and compress the others.
drivers=''
for driver in $wanted; do
    file=$(cd /.orrery/image/root/usr/lib/modules && find "$PWD"/*/kernel/drivers "$PWD"/*/kernel/net/core "$PWD"/*/kernel/arch -name "$driver.ko*")
    case $file in
    '') continue ;;
    *.xz) ./busybox xzcat "$file" >"$driver.ko" ;;
    *) cp "$file" . ;;
    esac
    drivers="$drivers $driver"
done

# Python's built-in module `array` imports collections.abc, and needs nothing else of that package.
# shellcheck disable=SC2046
cp -L --parents /usr/bin/python3 $(ldd /usr/bin/python3 | grep -o '/[^ ]*') /usr/lib/python3.*/os.py \
    /usr/lib/python3.*/encodings/__init__.py /usr/lib/python3.*/encodings/aliases.py /usr/lib/python3.*/encodings/utf_8.py \
    /usr/lib/python3.*/collections/abc.py .

cat >init <<END
#!/busybox sh
/busybox mount -t devtmpfs dev /dev
/busybox mount -t proc proc /proc
/busybox mount -t sysfs sys /sys
for driver in $drivers; do /busybox insmod /\$driver.ko; done
# The guest announces itself, so that the switches learn on which host it has booted.
echo 1 >/proc/sys/net/ipv4/conf/all/arp_notify
/busybox ifconfig eth0 \${address:-10.0.1.200} netmask 255.255.255.0
PYTHONHOME=/usr exec /usr/bin/python3 -S /kvm-guest.py
END
chmod +x init
find . | ./busybox cpio -o -H newc
