# yaml-language-server: $schema=orrery.schema.json
# Pacemaker with DRBD and an address, set up by a playbook
#
# Put your own playbook under `prepare`; docs/guides/testing/prepare.md explains it.
#     orrery image ha.yaml                       # once: builds the image, and runs the playbook
#     orrery run ha.yaml
#     orrery fuzz ha.yaml
#     orrery fuzz ha.yaml --set 'vary.fencing=[false]'  # the weakened setting: both hosts serve
name: a pair with Pacemaker and DRBD keeps what it has acknowledged
vary: {fencing: [true]}
networks:
  lan: {rate: 1Gbit/s, delay: 100us, subnet: 10.1.0.0/16}
nodes:
  node1..node3: {memory: 4GiB, nics: [lan], disks: [{size: 20GiB, lazy-cache: true, keeps: subset}]}
images:
  ha:                                   # Orrery adds SSH and Ansible.
    debian: [corosync, pacemaker, pacemaker-cli-utils, resource-agents, crmsh, drbd-utils, e2fsprogs, psmisc, udev]
    modules: [drbd]
resources: {numbers: {}}                # The server's unit reports it; the oracle one-holder forbids two holders.
vms:
  h1..h2:
    node: node1..node2
    starts-with-node: true
    memory: 512MiB
    nics: [lan]
    disks: [1GiB, 32MiB]                # DRBD mirrors the second.
    guest:
      image: ha
      fence-agent: {delay: 1s, targets: h*}
      reboot-time: 10s
      services:
        corosync: {unit: corosync}
        pacemaker:
          unit: pacemaker
          setup: $fencing || sed -i /fencing/d /etc/drbd.d/r0.res
          ready: $fencing || crm_attribute --name stonith-enabled --update false
      healthy: {run: "grep 'cs:Connected.*Primary.*UpToDate/UpToDate' /proc/drbd", timeout: 5min}
  client: {node: node3, memory: 384MiB, nics: [lan], guest: {image: ha}}
prepare:
  from: client
  playbook: ha-playbook.yml
  groups: {pair: h*}
  vars: {floating_address: 10.1.0.200}
timeline:
  - when: numbers.held
    delay: 1s
    as: writes
    workload:
      vm: client
      servers: h*
      every: 1s
      for: 10s
      add: echo add {value} | nc 10.1.0.200 7000 | grep -qx ok
      list: echo list | nc 10.1.0.200 7000 | awk '/^ok/ { ok = 1; next } { print } END { exit !ok }'
      checkup-timeout: 5min
end: {when: writes.end, at-most: 10min}
expect: [writes.lost == 0]
