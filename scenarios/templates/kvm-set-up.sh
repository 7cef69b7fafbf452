#!/bin/sh
# Sets up the client, on which it runs, and the two hosts of kvm.yaml.
set -eu

echo 'exporting the folder for locks'
mkdir -m 777 /data/locks
echo '/data/locks *(rw,sync,no_root_squash,no_subtree_check,fsid=0)' >>/etc/exports
nfsconf --set nfsd vers3 n
# All three have one image. Each unit that does not start saves time in every boot.
unused='ssh rpcbind rpcbind.socket rpc-statd rpc-statd-notify nfs-blkmap systemd-logind libvirt-guests'
# shellcheck disable=SC2086
systemctl -q --no-reload mask $unused libvirtd libvirtd.socket libvirtd-ro.socket libvirtd-admin.socket

echo "packing the guest: Debian's kernel, its drivers, BusyBox and Python"
mkdir /tmp/guest
sh kvm-pack-guest.sh kvm-guest.py kvm_devices.py >/tmp/guest/initrd

# With init_on_free, the guest touches all its pages in the boot. Otherwise KVM would mark a page as dirty when the guest
# first reads it, which would hide that the write of a device was not logged.
PROCESSORS='<vcpu cpuset="0">1</vcpu><cputune><vcpupin vcpu="0" cpuset="1"/></cputune>' KERNEL_ARGUMENTS='init_on_free=1 all_pages=1 devices=1' \
    MONITOR_PORT=4444 sh kvm-domain.sh guest 01 10.0.1.200 /dev/sda raw CACHE >/tmp/guest/domain.xml

for host in host1 host2; do
    echo "configuring $host"
    scp -qr /tmp/guest $host:/srv/
    ssh $host sh <kvm-bridge.sh
    # shellcheck disable=SC2087
    ssh $host sh -e <<END
iscsiadm -m node -T iqn.2010-01.example.orrery:array -p array-san:3260 -o new
iscsiadm -m node -o update -n node.startup -v automatic
# By default, a host that boots while the array is down gives up after two minutes, and never logs in.
iscsiadm -m node -o update -n node.session.initial_login_retry_max -v 10000
echo 'client:/ /var/lib/libvirt/images nfs4 x-systemd.mount-timeout=infinity,retry=10000' >>/etc/fstab
echo 'vm.unprivileged_userfaultfd = 1' >/etc/sysctl.d/post-copy.conf
# The host's programs keep to the first processor, and leave the second to the guest.
echo 'CPUAffinity=0' >>/etc/systemd/system.conf
echo 'LIBVIRTD_ARGS=' >/etc/default/libvirtd
echo 'auth_tcp = "none"' >>/etc/libvirt/libvirtd.conf
echo 'file_lockspace_dir = "/var/lib/libvirt/images"' >>/etc/libvirt/qemu-lockd.conf
# This has libvirt probe QEMU now, and keep the result for all runs.
virsh domcapabilities --virttype kvm >/dev/null
printf '%s\n' 'lock_manager = "lockd"' 'remember_owner = 0' >>/etc/libvirt/qemu.conf
systemctl -q --no-reload enable libvirtd-tcp.socket
systemctl -q --no-reload mask $unused nfs-server
END
done
