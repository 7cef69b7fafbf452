# For `orrery fuzz`: a cluster gains two nodes, balances its VMs, and retires its first node.
name: a cluster is rebuilt while it runs
hard-guests: true
ranges:
  quorum: [dynamic, static, dynamic-nodes]
  witness: [array/vote, share, none]
  isolation: [0s, 10s]
  isolated: [run, pause]
networks: {lan: 1Gbit/s, san: 1Gbit/s}
sans:
  array: {portals: [san], path-timeout: 5s, disks: [4GiB], luns: {vms: 256MiB, logs: 256MiB, vote: 512MiB}}
nodes:
  hv1..hv5: {memory: 8MiB, nics: [lan, san]}
clients:
  share: {nics: [lan]}
clusters:
  prod:
    nodes: hv*
    joins-later: [hv4, hv5]
    quorum: $quorum
    witness: $witness
    isolation: $isolation
    when-isolated: $isolated
    heartbeat: {interval: 2s, threshold: 3, reports-crash: true}
    quarantine: {threshold: 2, duration: 20s}
    balance: {above: 20%, every: 5s, cool-down: 20s}
    volumes: {Data: {lun: array/vms, blank: true}, Logs: {lun: array/logs, write-through: false}}
vms:
  web1..web2:
    cluster: prod
    node: hv1
    memory: 1MiB
    disks: [{size: 2MiB, place: prod/Data, as: vhd}]
    guest: {ledgers: [{records: 64, batch: 1, every: 4s}]}
    failover: {affinity: web}
  db1..db2:
    cluster: prod
    node: hv2..hv3
    memory: 1MiB
    disks: [{size: 2MiB, place: prod/Logs, as: vhd}]
    guest: {ledgers: [{records: 64, batch: 1, every: 4s}]}
    failover: {anti-affinity: db, boot-time: 3s}
timeline:
  - {at: 4s, join: hv4, outcome: succeeded}
  - {at: 6s, join: hv5, outcome: succeeded}
  - {at: 15s, drain: {node: hv1}, as: out, outcome: succeeded}
  - {when: out.end, evict: hv1, outcome: succeeded}
end: {at: 25s}
expect:
  - each(web*.ledger.missing == 0) and each(db*.ledger.missing == 0)
  - not prod.quorum or (each(web*.state == running) and each(db*.state == running))
