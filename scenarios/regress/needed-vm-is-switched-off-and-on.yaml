# The power-on overtakes the power-off, so dc runs on. The oracle took it for off, and blamed the boot of db.
name: needed VM is switched off and on
networks:
  lan: {rate: 1Gbit/s, delay: 1ms}
nodes:
  node1..node2: {memory: 16MiB, nics: [lan]}
clusters:
  office: {nodes: node*}
vms:
  dc: {cluster: office, node: node1, memory: 128KiB}
  db: {cluster: office, node: node2, memory: 128KiB, failover: {start-after: dc}}
timeline:
- {at: 2s, power: {machine: dc, do: power-off}}
- {at: 2001ms, power: {machine: dc, do: power-on}}
- {at: 5s, restart: db}
end: {at: 8s}
expect: [db.state == running]
