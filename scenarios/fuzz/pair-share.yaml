# For `orrery fuzz`: two nodes with a file-share or disk witness, a volume, a one-owner LUN, and rolling reboots.
name: a pair of nodes is patched
hard-guests: true
ranges:
  witness: [files, array/vote]
  quorum: [dynamic, static]
  coordinator: [false, true]
  isolation: [0s, 6s]
networks: {lan: 1Gbit/s, beat: 100Mbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 6s
    disks: [{size: 2GiB, model: sas-15k, lazy-cache: true}]
    luns: {data: 128MiB, single: {size: 64MiB, mount-time: 500ms, unmount-time: 200ms}, vote: 512MiB}
nodes:
  left: {memory: 32MiB, nics: [lan, beat, san]}
  right: {memory: 32MiB, nics: [lan, beat, san]}
clients:
  files: {nics: [lan]}
clusters:
  shop:
    nodes: [left, right]
    witness: $witness
    quorum: $quorum
    isolation: $isolation
    heartbeat: {interval: 500ms, threshold: 6}
    volumes: {Data: {lun: array/data, needs-coordinator: $coordinator, pause-after: 5s}}
vms:
  till:
    cluster: shop
    node: left
    memory: 256KiB
    disks: [{size: 2MiB, place: shop/Data, as: vhd}]
    guest: {ledgers: [{records: 64, batch: 2, every: 1s}]}
  books:
    cluster: shop
    node: right
    memory: 256KiB
    failover: {preferred-owners: [right], failback: 5s}
    disks: [{size: 2MiB, place: array/single}]
    guest: {ledgers: [{records: 64, batch: 1, every: 1s}]}
timeline:
  - {at: 4s, shut-down: {machine: left, for: 4s}, outcome: succeeded}
  - {at: 20s, shut-down: {machine: right, for: 4s}, outcome: succeeded}
end: {at: 34s}
expect:
  - shop.quorum and shop/Data.state == direct
  - till.state == running and books.state == running
  - till.ledger.missing == 0 and till.ledger.damaged == 0
  - books.ledger.damaged == 0
