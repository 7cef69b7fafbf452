# yaml-language-server: $schema=../../docs/orrery.schema.json
# Hyper-V resynchronises between 18:30 and 06:00. A run begins at midnight, unless the clock of the
# node says otherwise.
name: the host of a replicated VM is reset at $hour past midnight
vary:
  - {version: none, hour: 12h, state: replicating}
  - {version: 2016, hour: 12h, state: resync-required}
  - {version: 2016, hour: 19h, state: replicating}
networks: {line: 100Mbit/s}
nodes:
  office: {memory: 1GiB, nics: [line], disks: [10GiB], version: $version, clock: {offset: $hour}}
  branch: {memory: 1GiB, nics: [line], disks: [10GiB]}
vms:
  db:
    node: office
    memory: 16MiB
    disks: [64MiB]
    guest: {io: [{rate: 1/s, writes: 100%}]}
    replica: {to: branch, first-copy: done}
timeline:
  - {at: 10s, power: {machine: office, do: reboot}}
end: {at: 2min}
expect:
  - db.replica.state == $state
accept: [still-down/db]
