networks: {lan: 1Gbit/s, st: 1Gbit/s}
nodes:
  n1..n2: {memory: 1GiB, nics: [lan, st], disks: [1GiB]}
file-servers:
  filer: {portals: [st], disks: [{size: 2GiB, model: flash, keeps: none, lazy-cache: true}], shares: {a: {size: 256MiB}}}
vms:
  db: {node: n1, memory: 2MiB, disks: [{size: 16MiB, place: filer/a, as: fixed-vhd}], guest: {io: [{writes: 50%, rate: 20/s, span: 256KiB, flush-every: 100}]}}
timeline:
  - {at: 5s, fault: {machine: filer, crash: true, for: 2s}}
end: {at: 30s}
expect:
  - db.state == running
