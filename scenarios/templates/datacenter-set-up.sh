#!/bin/sh
# Sets up the three hosts of datacenter.yaml. It runs on the client.
set -eu

# Prints the domain of a guest that runs kvm-guest.py.
domain() { # NAME NUMBER ADDRESS DISK FORMAT
    cat <<END
<domain type="kvm">
  <name>$1</name>
  <uuid>00000000-0000-4000-8000-00000000000$2</uuid>
  <memory unit="MiB">128</memory>
  <vcpu>1</vcpu>
  <cpu mode="host-passthrough"/>
  <os>
    <type arch="x86_64" machine="pc">hvm</type>
    <kernel>$(ls /boot/vmlinuz-*)</kernel>
    <initrd>/srv/guest/initrd</initrd>
    <cmdline>address=$3 console=ttyS0 quiet panic=-1 memmap=4K\$1M mitigations=off cryptomgr.notests ipv6.disable=1 init_on_alloc=0 audit=0 initcall_blacklist=trace_eval_init,tracer_init_tracefs</cmdline>
  </os>
  <features><acpi/></features>
  <devices>
    <disk type="file">
      <driver name="qemu" type="$5" cache="none"/>
      <source file="$4"/>
      <target dev="vda" bus="virtio"/>
    </disk>
    <interface type="bridge">
      <mac address="52:54:00:00:00:0$2"/>
      <source bridge="br0"/>
      <model type="virtio"/>
      <rom enabled="no"/>
    </interface>
    <serial type="file"><source path="/run/$1.log"/></serial>
    <controller type="usb" model="none"/>
    <memballoon model="none"/>
  </devices>
</domain>
END
}

address_of() { # HOST
    getent hosts "$1" | awk '{ print $1; exit }'
}

echo "packing the guest: Debian's kernel, its drivers, BusyBox and Python"
mkdir /tmp/guest
sh kvm-pack-guest.sh kvm-guest.py >/tmp/guest/initrd
domain db 1 10.0.1.200 /volume/db.qcow2 qcow2 >/tmp/guest/db.xml
domain web 2 10.0.1.201 /volume/web.qcow2 qcow2 >/tmp/guest/web.xml
domain db 3 10.0.2.200 /srv/replica/db.raw raw >/tmp/guest/replica.xml

cat >/tmp/corosync.conf <<END
totem {
  version: 2
  cluster_name: main
}
system {
  # With real-time priority and one processor, corosync is busy for seconds at each start.
  sched_rr: no
}
logging {
  to_syslog: yes
  to_stderr: no
}
quorum {
  provider: corosync_votequorum
  device {
    model: net
    votes: 1
    net {
      host: $(address_of witness)
      tls: off
    }
  }
}
nodelist {
$(for i in 1 2; do printf '%s\n' 'node {' "name: host$i" "nodeid: $i" "ring0_addr: $(address_of host$i)" '}'; done)
}
END

cat >/tmp/multipath.conf <<END
defaults {
  # A lost path holds its requests for so many seconds. Without any path, requests wait.
  fast_io_fail_tmo 5
  no_path_retry queue
  path_grouping_policy group_by_prio
  path_selector "round-robin 0"
  find_multipaths greedy
  user_friendly_names yes
}
blacklist {
  devnode "^vd"
}
END

for host in host1 host2 standby; do
    echo "configuring libvirt on $host"
    scp -qr /tmp/guest $host:/srv/
    ssh $host sh <kvm-bridge.sh
    ssh $host sh -e <<'END'
systemctl stop pacemaker corosync
echo 'LIBVIRTD_ARGS=' >/etc/default/libvirtd
echo 'auth_tcp = "none"' >>/etc/libvirt/libvirtd.conf
echo 'remember_owner = 0' >>/etc/libvirt/qemu.conf
# This has libvirt probe QEMU now, and keep the result for all runs.
virsh domcapabilities --virttype kvm >/dev/null
# All machines have one image. Each unit that does not start saves time in every boot.
systemctl -q --no-reload mask ssh systemd-logind libvirt-guests corosync-qnetd dlm timers.target
END
done

ssh standby sh -e <<'END'
systemctl -q --no-reload mask corosync corosync-qdevice pacemaker multipathd multipathd.socket open-iscsi
systemctl -q --no-reload disable libvirtd
systemctl -q --no-reload enable libvirtd.socket virtlogd.socket
mkdir /srv/replica
END

for host in host1 host2; do
    echo "configuring the storage and the cluster on $host"
    scp -q /tmp/corosync.conf $host:/etc/corosync/
    scp -q /tmp/multipath.conf $host:/etc/
    scp -q datacenter-cib.xml $host:/tmp/cib.xml
    ssh $host sh -e <<'END'
for portal in array-san1 array-san2; do
    iscsiadm -m node -T iqn.2010-01.example.orrery:array -p $portal:3260 -o new
done
iscsiadm -m node -o update -n node.startup -v automatic
# By default, a host that boots while the array is down gives up after two minutes, and never logs in.
iscsiadm -m node -o update -n node.session.initial_login_retry_max -v 10000
mkdir /volume
rm -f /var/lib/pacemaker/cib/*
install -o hacluster -g haclient -m 600 /tmp/cib.xml /var/lib/pacemaker/cib/
echo PCMK_logfile=none >>/etc/default/pacemaker
mkdir /etc/systemd/system/pacemaker.service.d
cat >/etc/systemd/system/pacemaker.service.d/volume.conf <<UNIT
[Service]
ExecStartPre=sh -c 'until [ -e /dev/mapper/mpatha ]; do sleep 0.5; done'
TimeoutStartSec=infinity
UNIT
systemctl -q --no-reload enable libvirtd-tcp.socket corosync-qdevice
END
done

echo 'making the volume and the disks of the guests'
ssh host1 sh -e <<'END'
systemctl restart multipathd
iscsiadm -m node --login
until [ -e /dev/mapper/mpatha ]; do sleep 0.5; done
mkfs.gfs2 -qO -K -p lock_dlm -t main:volume -j 2 -J 8 /dev/mapper/mpatha
# The cluster does not run yet, and only this host uses the volume.
mount -t gfs2 -o lockproto=lock_nolock /dev/mapper/mpatha /volume
for name in db web; do
    qemu-img create -q -f qcow2 /volume/$name.qcow2 64M
done
umount /volume
END
