# The replica crashes as it acknowledges a cut and while it receives one; then the primary crashes.
name: both sides of a replica crash
networks: {line: {rate: 1Mbit/s, delay: 10ms}}
nodes:
  office: {memory: 1GiB, nics: [line], disks: [10GiB]}
  branch: {memory: 1GiB, nics: [line], disks: [10GiB]}
vms:
  db:
    node: office
    memory: 16MiB
    disks: [1GiB]
    guest: {ledgers: [{batch: 2, every: 1s}]}
    replica: branch
timeline:
  - {at: 315s, fault: {machine: branch, crash: true, for: 1s}, as: first}
  - {when: first.end and db.replica.age < 4min, fault: {machine: branch, crash: true, for: 1s}}
  - {at: 14min, fault: {machine: office, crash: true, for: 1s}}
end: {at: 20min}
accept: [still-down/db]
