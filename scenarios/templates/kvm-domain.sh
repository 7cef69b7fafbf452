#!/bin/sh
# Prints libvirt's definition of a guest that runs kvm-guest.py from /srv/guest/initrd.
# usage: [PROCESSORS=XML] [KERNEL_ARGUMENTS=WORDS] [MONITOR_PORT=NUMBER] kvm-domain.sh NAME TWO-HEX-DIGITS ADDRESS DISK FORMAT CACHE
set -eu

name=$1 digits=$2 address=$3 disk=$4 format=$5 cache=$6
case $disk in
/dev/*) disk_type=block source=dev ;;
*) disk_type=file source=file ;;
esac

monitor=''
if [ -n "${MONITOR_PORT:-}" ]; then # kvm-monitor.py asks its questions there.
    monitor="
  <qemu:commandline xmlns:qemu='http://libvirt.org/schemas/domain/qemu/1.0'>
    <qemu:arg value='-qmp'/><qemu:arg value='tcp:0.0.0.0:$MONITOR_PORT,server=on,wait=off'/>
  </qemu:commandline>"
fi

cat <<END
<domain type="kvm">
  <name>$name</name>
  <uuid>00000000-0000-4000-8000-0000000000$digits</uuid>
  <memory unit="MiB">128</memory>
  ${PROCESSORS:-<vcpu>1</vcpu>}
  <cpu mode="host-passthrough"/>
  <os>
    <type arch="x86_64" machine="pc">hvm</type>
    <kernel>$(ls /boot/vmlinuz-*)</kernel>
    <initrd>/srv/guest/initrd</initrd>
    <cmdline>address=$address cache=$cache console=ttyS0 quiet panic=-1 memmap=4K\$1M iomem=relaxed mitigations=off cryptomgr.notests ipv6.disable=1 init_on_alloc=0 audit=0 initcall_blacklist=trace_eval_init,tracer_init_tracefs ${KERNEL_ARGUMENTS:-}</cmdline>
  </os>
  <features><acpi/></features>
  <devices>
    <disk type="$disk_type">
      <driver name="qemu" type="$format" cache="$cache"/>
      <source $source="$disk"/>
      <target dev="vda" bus="virtio"/>
    </disk>
    <interface type="bridge">
      <mac address="52:54:00:00:00:$digits"/>
      <source bridge="br0"/>
      <model type="virtio"/>
      <rom enabled="no"/>
    </interface>
    <serial type="file"><source path="/run/$name.log"/></serial>
    <controller type="usb" model="none"/>
    <memballoon model="none"/>
  </devices>$monitor
</domain>
END
