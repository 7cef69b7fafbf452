# yaml-language-server: $schema=orrery.schema.json
# Pacemaker and KVM with a shared volume and a remote replica
#
# Two VMs play the KVM hosts. Their guests db and web run kvm-guest.py, and keep their disks as files on one GFS2 volume.
# A third host, standby, gets the changed blocks of db every five seconds. datacenter-set-up.sh configures all of them once.
# docs/guides/testing/datacenter.md explains the rest.
#     orrery image datacenter.yaml && orrery run datacenter.yaml --cell event=drain,weakened=nothing
#     orrery run datacenter.yaml --cell weakened=replica
name: a datacenter keeps what its VMs have acknowledged ($event)
vary:
  # Each cell says what happens (items), for how long the clients write (for, web), which writes have to survive (kept),
  # what has to become of db (outcome), and how old its replica may get (age).
  - event: drain
    weakened: nothing
    items: &drain {when: writes.start, delay: 2s, exec: {vm: host1, run: crm_attribute --node host1 --name standby --update on}}
    for: 8s
    web: &short {when: writes.start, as: web-writes,
                 workload: {vm: client, open: sh /kvm-client.sh 10.0.1.201, add: "add {value} 16", list: list, every: 500ms, for: 8s,
                            checkup-timeout: 5min}}
    kept: &all writes.lost == 0 and web-writes.lost == 0
    outcome: &migrated db.holder == host2 and db.longest-gap < 1s and db.migration.outcome == succeeded and web-writes.longest-gap < 2s
    age: 15s
  - event: host-dies                    # It dies between two cycles, while its bitmap has changed blocks.
    weakened: nothing
    items: &crash {when: &mid-cycle writes.acknowledged > 50 and db.replica.age > 3s, fault: {machine: node1, crash: true, for: 20s}}
    for: 35s
    web: &long {when: writes.start, as: web-writes,
                workload: {vm: client, open: sh /kvm-client.sh 10.0.1.201, add: "add {value} 16", list: list, every: 500ms, for: 35s,
                           checkup-timeout: 5min}}
    kept: *all
    outcome: &restarted db.holder == host2 and db.moves == 1 and writes.longest-gap < 25s and web-writes.longest-gap < 20s
    age: 35s
  - event: path-fails
    weakened: nothing
    items: {when: writes.start, delay: 2s, fault: {link: node1/san1, down: true, for: 25s}}
    for: 35s
    web: *long
    kept: *all
    outcome: db.holder == host1 and db.moves == 0 and writes.longest-gap < 20s and web-writes.longest-gap < 20s
    age: 30s
  - event: line-fails
    weakened: nothing
    items: {when: writes.start, delay: 2s, fault: {line: wan, down: true, for: 20s}}
    for: 35s
    web: *long
    kept: *all
    outcome: db.moves == 0 and writes.longest-gap < 1s and web-writes.longest-gap < 2s
    age: 35s
  - event: site-lost                    # The operator starts the replica after ten seconds, and gives the users its address.
    weakened: nothing
    items:
      - {when: *mid-cycle, fault: {site: main, crash: true}, as: disaster}
      - {when: disaster.start, delay: 10s, exec: {vm: standby, run: python3 /datacenter-receiver.py fail-over}, as: recovery}
      - {when: recovery.end, exec: {vm: client, run: echo 10.0.2.200 >/run/db-address}}
    for: 30s
    web: []                             # web has no replica, and stays down.
    kept: writes.lost < 100 and writes.lost == db.replica.lost-records
    outcome: db.holder == standby and db.replica.lost < 10s and writes.longest-gap < 20s
    age: 20s
  - {event: drain, weakened: migration, items: *drain, for: 8s, web: *short, kept: *all, outcome: *migrated, age: 15s}
  - {event: host-dies, weakened: volume, items: *crash, for: 35s, web: *long, kept: *all, outcome: *restarted, age: 35s}
  - {event: host-dies, weakened: replica, items: *crash, for: 35s, web: *long, kept: *all, outcome: *restarted, age: 35s}
networks:
  lan: {rate: 1Gbit/s, subnet: 10.0.1.0/24}
  san1: 1Gbit/s
  san2: 1Gbit/s
  remote-lan: {rate: 1Gbit/s, subnet: 10.0.2.0/24}
lines:
  wan: {between: [lan, remote-lan], rate: 20Mbit/s, delay: 10ms}
sites:
  main: [node1, node2, node3, array]
  remote: [node4]
nodes:
  node1..node2: {memory: 4GiB, nics: [lan, san1, san2], disks: [20GiB]}
  node3: {memory: 4GiB, nics: [lan]}
  node4: {memory: 4GiB, nics: [remote-lan], disks: [20GiB]}
  node5: {memory: 4GiB, nics: [lan, remote-lan]}    # The users belong to neither site.
sans:
  array:
    portals: [san1, san2]
    disks: [100GiB]
    luns: {volume: {size: 256MiB, vms: host*}}
images:
  host:
    debian: [systemd-sysv, dbus, udev, openssh-server, iproute2, procps, psmisc, libvirt-daemon-system, libvirt-clients, python3-libvirt,
             qemu-system-x86, qemu-utils, open-iscsi, multipath-tools, corosync, corosync-qdevice, corosync-qnetd, pacemaker,
             pacemaker-cli-utils, resource-agents, dlm-controld, gfs2-utils, linux-image-cloud-amd64, tiny-initramfs]
    kernel: generic
    modules: [iscsi_tcp, dm_multipath, dm_round_robin, dm_service_time, scsi_dh_alua, sctp, dlm, gfs2, bridge, tun, vhost_net]
    files:
      - {from: kvm-client.sh, to: /kvm-client.sh}
      - {from: datacenter-sender.py, to: /datacenter-sender.py}
      - {from: datacenter-receiver.py, to: /datacenter-receiver.py}
prepare:
  from: client
  hosts: [host1, host2, standby]
  script: datacenter-set-up.sh
  files: [kvm-guest.py, kvm-pack-guest.sh, kvm-bridge.sh, datacenter-cib.xml]
resources:                              # Neither guest may run twice, or lose a page when it migrates.
  db: {domain: db, replica: {of: writes, every: 5s}}
  web: {domain: web}
vms:
  host1..host2:
    node: node1..node2
    starts-with-node: true
    memory: 768MiB
    nics: [lan, san1, san2]
    disks: [1GiB]
    guest:
      image: host
      kvm: true
      nic: virtio-offload               # It makes the copying cheaper to simulate.
      fence-agent: {delay: 1s, targets: host*}
      reboot-time: 10s
      services:
        libvirtd:
          unit: libvirtd
          # Weakened: QEMU ignores the flushes of its guests.
          setup: test $weakened != volume || sed -i 's/cache="none"/cache="unsafe"/' /srv/guest/*.xml
        corosync: {unit: corosync}
        pacemaker:
          unit: pacemaker
          # Weakened: Pacemaker's default, which stops a VM and starts it on the other host.
          setup: test $weakened != migration || sed -i '/allow-migrate/s/true/false/' /var/lib/pacemaker/cib/cib.xml
        sender:
          # Weakened: after a crash has lost the bitmap of changed blocks, the sender goes on with an empty one.
          run: test $weakened != replica || export AFTER_LOST_BITMAP=go-on; exec python3 -u /datacenter-sender.py
      healthy:                          # The host has both paths, and belongs to the cluster.
        run: test $(multipathd show paths format %t | grep -c active) = 2 && test $(crm_node --quorum) = 1
        timeout: 5min
  witness:                              # The cluster's third vote.
    node: node3
    starts-with-node: true
    memory: 128MiB
    nics: [lan]
    guest:
      image: host
      services:
        qnetd: corosync-qnetd -f -s off -l 0.0.0.0 -S lock_file=/run/qnetd.pid -S local_socket_file=/run/qnetd.sock
  standby:
    node: node4
    starts-with-node: true
    memory: 384MiB
    nics: [remote-lan]
    disks: [1GiB]
    guest:
      image: host
      kvm: true
      systemd: true
      services:
        receiver: {run: python3 -u /datacenter-receiver.py serve, ready: test -e /srv/replica/checkpoint}
      healthy:                          # Two more cycles arrive. The first of them may have begun during a fault.
        run: |
          for cycle in 1 2; do
              old=$(cat /srv/replica/checkpoint)
              while grep -qx "$$old" /srv/replica/checkpoint; do sleep 1; done
          done
        timeout: 5min
  client:
    node: node5
    memory: 192MiB
    nics: [lan, remote-lan]
    guest:
      image: host
      services:
        wait: {run: sleep infinity, ready: nc -w 1 10.0.1.200 7000 </dev/null && nc -w 1 10.0.1.201 7000 </dev/null}
timeline:
  - $items
  - when: client.ready and standby.ready
    as: writes
    workload:
      vm: client
      open: sh /kvm-client.sh $(cat /run/db-address 2>/dev/null || echo 10.0.1.200)
      add: add {value} 16
      list: list
      every: 100ms
      for: $for
      checkup-timeout: 5min
  - $web
end: {after-last: 0s, at-most: 15min}
expect:
  - $kept
  - db.replica.age < 15s or db.holder == standby or not db.held
  # Only a fault that is listed after the workload, as by a search, excuses a failed move or an old replica.
  - ($outcome) or writes.added-faults > 0
  - db.replica.age.max < $age or writes.added-faults > 0
report: [db.holder, writes.longest-gap, writes.lost, db.replica.age.max]
