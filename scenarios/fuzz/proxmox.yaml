# For `orrery fuzz`: the rules and shutdown policies of Proxmox VE, with its timers shortened.
name: a Proxmox VE cluster with affinity rules
hard-guests: true
ranges:
  policy: [migrate, conditional, freeze, failover]
  count: [4, 3, 5]
  strict: [true, false]
  failback: [true, false]
networks: {lan: 1Gbit/s}
nodes:
  pve1..pve$count: {memory: 32MiB, nics: [lan]}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    isolation: 5s
    policy: {like: proxmox}
    ha:
      shutdown-policy: $policy
      max-workers: 2
      lock-timeout: 20s
      round: 2s
      rules:
        - {resources: dns, nodes: {pve3: 2, pve1: 1, pve2: 1}, strict: $strict}
        - {resources: [db, app], affinity: positive}
        - {resources: [web1, web2], affinity: negative}
vms:
  dns: {cluster: lab, node: pve3, memory: 1MiB, ha: {sid: "vm:100", failback: $failback}}
  db: {cluster: lab, node: pve2, memory: 1MiB}
  app: {cluster: lab, node: pve2, memory: 1MiB}
  web1..web2: {cluster: lab, memory: 1MiB}
  idle: {cluster: lab, node: pve3, memory: 1MiB, ha: stopped}
  retired: {cluster: lab, node: pve2, memory: 1MiB, ha: disabled}
timeline:
  - {at: 5s, live-migrate: {vm: db, to: pve3}, outcome: succeeded}
  - {at: 12s, shut-down: {machine: pve3, for: 15s}, outcome: succeeded}
end: {at: 40s}
expect:
  - lab.quorum
