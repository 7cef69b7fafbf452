# yaml-language-server: $schema=../../docs/orrery.schema.json
# The migration network carries no heartbeats, so it does not save the quorum.
name: without Corosync's only switch the nodes reset, and take their time to boot
extends: worlds/lab.yaml
networks: {migration: 1Gbit/s}
nodes:
  pve1..pve3: {nics: [lan, migration], boot-time: 2min}
clusters:
  lab: {networks: {migration: none}, migration-networks: [migration]}
timeline:
  - {at: 3s, move-vm: web, outcome: succeeded}
  - {at: 10s, fault: {switch: lan, crash: true, for: 70s}}
end: {at: 6min}
expect:
  - each(vms/*.restarts == 1) and each(vms/*.away > 2min) and each(vms/*.state == running)
