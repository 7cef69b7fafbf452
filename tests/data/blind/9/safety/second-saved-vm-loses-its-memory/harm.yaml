name: a host saves two VMs and restores them
networks: {lan: 1Gbit/s}
nodes:
  old: {memory: 64MiB, nics: [lan], disks: [1GiB]}
  host: {memory: 64MiB, nics: [lan], disks: [1GiB]}
vms:
  web1..web2: {node: old, memory: 1MiB, stop-action: save, starts-with-node: true}
timeline:
  - {at: 1s, live-migrate: {vm: web1..web2, to: host}}
  - {at: 2s, shut-down: {machine: host, for: 1s}}
end: {at: 15s}
expect:
  - each(web*.state == running)
