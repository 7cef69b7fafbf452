# yaml-language-server: $schema=orrery.schema.json
# KVM migrates a Linux guest whose disk is on the SAN
#
# Two VMs play the hosts, with libvirt. Their guest runs kvm-guest.py, and stores what a client sends it.
# kvm-set-up.sh configures all of them once. docs/guides/testing/kvm.md shows how to use your own settings.
#     orrery image kvm.yaml && orrery run kvm.yaml --cell mode=pre-copy
#     orrery run kvm.yaml --cell mode=pre-copy --vary timeline.move.delay=200ms,203ms,210ms,216ms,227ms,235ms,249ms,258ms
#     orrery fuzz kvm.yaml --cell mode=unsafe-cache
name: KVM migrates a guest with $mode
vary:                                   # Options of `virsh migrate`, the disk's cache, and the pages that a request dirties.
  - {mode: pre-copy, options: "", cache: none, pages: 128}
  - {mode: unsafe-cache, options: --unsafe, cache: unsafe, pages: 128}   # Weakened: QEMU ignores the guest's flushes.
  - {mode: multifd, options: --parallel, cache: none, pages: 128}
  - {mode: auto-converge, options: --auto-converge --auto-converge-initial 90, cache: none, pages: 1024}
  - {mode: post-copy, options: --postcopy --postcopy-after-precopy, cache: none, pages: 1024}
networks:
  lan: {rate: 1Gbit/s, subnet: 10.0.1.0/24}
  san: 1Gbit/s
nodes:
  node1..node3: {memory: 4GiB, nics: [lan, san], disks: [20GiB]}
sans:
  array:
    portals: [san]
    disks: [100GiB]
    luns: {guest-disk: {size: 16MiB, vms: host*}}
images:
  host:
    debian: [systemd-sysv, dbus, udev, openssh-server, libvirt-daemon-system, libvirt-clients, qemu-system-x86, open-iscsi,
             nfs-kernel-server, iproute2, linux-image-cloud-amd64, tiny-initramfs, python3-minimal]
    modules: [iscsi_tcp, bridge, tun, vhost_net, nfsv4, nfsd]
    files: [{from: kvm-restart.sh, to: /kvm-restart.sh}, {from: kvm-client.sh, to: /kvm-client.sh}, {from: kvm-check.py, to: /kvm-check.py},
            {from: kvm-monitor.py, to: /kvm-monitor.py}]
prepare: {from: client, script: kvm-set-up.sh, files: [kvm-guest.py, kvm_devices.py, kvm-pack-guest.sh, kvm-bridge.sh, kvm-domain.sh]}
resources:
  guest: {domain: guest, survives: 2min}   # It never runs twice or crashes, and is lost only with its host.
vms:
  host1..host2:
    node: node1..node2
    memory: 512MiB
    vcpus: 2                            # The guest has the second to itself, so it runs until the migration stops it.
    nics: [lan, san]
    disks: [1GiB]
    guest:
      image: host
      kvm: true
      nic: virtio-offload               # It makes the copying cheaper to simulate.
      services:
        libvirtd: {unit: libvirtd}
        restart: {run: sh /kvm-restart.sh, env: {CACHE: $cache}, ready: test -e /run/guest-answers}
  client:                               # It also serves the locks of the two hosts.
    node: node3
    memory: 192MiB
    nics: [lan]
    disks: [1GiB]
    guest: {image: host, systemd: true}
timeline:
  - {when: each(host*.ready) and client.ready, as: note, exec: {vm: client, run: python3 -S /kvm-monitor.py note host1}}
  - when: note.end
    as: writes
    workload:
      vm: client
      open: sh /kvm-client.sh
      add: add {value} $pages
      list: list
      every: 20ms
      for: 4s
      checkup-timeout: 5min
  - when: writes.start
    delay: 200ms
    as: move
    exec:
      vm: host1
      run: |
        migrate='migrate --live --p2p guest qemu+tcp://host2/system'
        virsh -q "migrate-setmaxdowntime guest 20; $$migrate $options" && exit
        # libvirt leaves it to its user to resume a post-copy whose connection has broken.
        while { virsh domstate guest --reason || echo post-copy; } | grep -q post-copy; do
            virsh -q "$$migrate --postcopy --postcopy-resume" && exit
            sleep 5
        done
        exit 1
      timeout: 10min
  - {when: writes.start, as: listen, exec: {vm: client, run: python3 -S /kvm-check.py listen, timeout: 15min}}
  - when: move.end
    delay: 200ms
    as: check
    exec: {vm: client, run: python3 -S /kvm-check.py ask && python3 -S /kvm-monitor.py compare host2}
end: {when: writes.end, at-most: 15min, after-failure: 5s}
expect:
  - writes.lost == 0
  # Only a fault that can have caused it excuses a failed move.
  - {always: guest.migration.outcome == succeeded, waived-by: {listed-after: writes}}
  - {always: not move.end or guest.holder == host2, waived-by: {listed-after: writes}}
  - {always: check.status == 0, waived-by: {listed-after: writes}}
report: [guest.migration.outcome, guest.migration.downtime, guest.migration.total-time, guest.migration.pages-compared]
