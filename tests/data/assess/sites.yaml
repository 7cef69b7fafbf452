# Two hosts at two sites, with a replica. tests/scripts/assess.sh plants blemishes in them.
networks: {lan: 1Gbit/s, far: 1Gbit/s}
lines: {wan: {between: [lan, far], rate: 1Gbit/s}}
nodes:
  main: {version: "2022", memory: 8GiB, nics: [lan], disks: [100GiB]}
  spare: {version: "2022", memory: 8GiB, nics: [far], disks: [100GiB]}
sites: {town: {machines: main}, village: {machines: spare}}
vms:
  db:
    node: main
    memory: 64MiB
    disks: [1GiB]
    failover: {boot-time: 10s}
    guest: {ledgers: [{every: 10s}]}
    replica: {to: spare, every: 5min, first-copy: done}
