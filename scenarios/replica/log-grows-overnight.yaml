# By day the line keeps up. At night a backup job takes most of it, and the log grows until morning.
# What it teaches: a late cycle delays the next, which is then larger. Nothing fails, and yet a
# failover at 6 in the morning would lose an hour and more. The run begins at 22:00.
name: a log that grows overnight
networks: {line: {rate: 2Mbit/s, delay: 10ms}}
nodes:
  office: {memory: 8GiB, nics: [line], disks: [500GiB]}
  branch: {memory: 8GiB, nics: [line], disks: [500GiB]}
vms:
  files:
    node: office
    memory: 2GiB
    disks: [{size: 100GiB, used: 0B}]
    guest: {io: [{size: 64KiB, writes: 100%, rate: 30/min, order: sequential}]}   # 262 kbit/s
    replica: {to: branch, every: 5min}
timeline:
  - {at: 1h, fault: {link: office/line, rate: 200kbit/s, for: 7h}, as: night}   # what the job leaves
end: {at: 9h}
expect:
  - files.replica.errors == 0 and files.replica.age.max > 1h and files.replica.log.max > 200MiB
  - files.replica.age < 6min and files.replica.health == warning
