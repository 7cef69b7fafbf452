# With its new lease the owner resumed the VM for a moment, and only then turned it off.
name: a VM is switched off while it is paused for lack of quorum
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  n1..n3: {memory: 32MiB, nics: [lan]}
clusters:
  c: {nodes: n*}
vms:
  db: {cluster: c, node: n2, memory: 256KiB}
timeline:
  - {at: 6s, fault: {link: n*/lan, down: true, for: 20s}}
  - {at: 10s, power: {machine: db, do: power-off}}
end: {at: 40s}
expect: [db.state == powered-down]
