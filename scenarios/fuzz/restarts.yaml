# For `orrery fuzz`: a guest fails again and again, but each time in a new period, so it never uses its restarts up.
# Another does, and moves.
name: the periods of restarts begin anew
hard-guests: true
ranges:
  restarts: [1, 2]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  node1..node3: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*, heartbeat: {threshold: 3}}
vms:
  app: {cluster: office, memory: 128KiB, failover: {restarts: $restarts, restart-period: 2s, period: 2s, threshold: 1, retry-after: 3s}}
  web: {cluster: office, memory: 128KiB, failover: {restarts: $restarts, threshold: 8}}
timeline:
  - {at: 2s, every: 2s, times: 3, power: {machine: web, do: crash}, outcome: succeeded}
  - {at: 1s, every: 3s, times: 7, power: {machine: app, do: crash}, outcome: succeeded}
end: {at: 24s}
expect: [office.quorum, app.state == running]
