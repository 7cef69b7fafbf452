# Lone hosts shut down while VMs arrive and leave. The slow link makes each hand-over long enough for an order to meet it.
name: hosts shut down during migrations
hard-guests: true
networks: {lan: {rate: 20Mbit/s, delay: 20ms}}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan], disks: [{size: 1GiB, model: flash}]}
vms:
  web: {node: node1, memory: 256KiB, starts-with-node: true, stop-action: save}
  db:
    node: node2
    memory: 256KiB
    starts-with-node: true
    stop-action: shut-down
    disks: [{size: 1MiB, as: vhd}]
    guest: {ledgers: [{records: 64, every: 500ms}]}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: there, outcome: succeeded}
  - {at: 1400ms, shut-down: {machine: node2, for: 1s}, outcome: succeeded}
  - {at: 5s, live-migrate: {vm: db, to: node1, storage: local}, as: across, outcome: succeeded}
  - {at: 5300ms, live-migrate: {vm: web, to: node1}, as: back, outcome: succeeded}
  - {at: 5700ms, shut-down: {machine: node1, for: 1s}, outcome: succeeded}
end: {at: 12s}
