# For `orrery fuzz`: the log gets writes of less than a page, and has to keep them through a pause.
name: replication is paused and resumed
hard-guests: true
ranges:
  size: [1KiB, 6KiB]
networks: {line: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  office: &host {memory: 16MiB, nics: [line], disks: [{size: 1GiB, model: flash}]}
  branch: *host
vms:
  db:
    node: office
    memory: 128KiB
    starts-with-node: true
    disks: [2MiB]
    guest: {io: [{writes: 100%, size: $size, rate: 1/s, flush-every: 4}]}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 3s, replicate: {vm: db, do: now}, outcome: succeeded}
  - {at: 6s, replicate: {vm: db, do: pause}, as: hold, outcome: succeeded}
  - {when: hold.end, delay: 4s, replicate: {vm: db, do: resume}, outcome: succeeded}
end: {at: 12s}
expect: [db.state != paused]
