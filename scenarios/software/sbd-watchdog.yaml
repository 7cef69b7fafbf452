# sbd feeds the hardware watchdog through Linux's driver. When the machine hangs, the watchdog resets it.
name: the watchdog of sbd resets a machine that hangs
nodes: {node1: {memory: 4GiB, disks: [20GiB]}}
images:
  ha: {debian: [corosync, pacemaker, pacemaker-cli-utils, sbd], kernel: generic, modules: [i6300esb]}
vms:
  h1:
    node: node1
    memory: 192MiB
    disks: [1GiB, 16MiB]
    guest:
      image: ha
      watchdog: i6300esb
      services:
        sbd:
          env: {SBD_PACEMAKER: "no", SBD_SYNC_RESOURCE_STARTUP: "no"}
          setup: sbd -d /dev/vdb -1 5 create                # a watchdog timeout of 5 s
          run: modprobe i6300esb && sbd -d /dev/vdb watch && exec sleep infinity
          ready: grep -x active /sys/class/watchdog/watchdog0/state
timeline:
  - {when: h1.ready, delay: 12s, power: {machine: h1, do: freeze}, as: hang}
end: {at: 25s}
expect:
  - h1.watchdog-resets == 1 and h1.ready
  - h1.stopped - hang.start > 3s and h1.stopped - hang.start < 5.1s
