# Services and workloads, on the kernel that stands in for Linux.
networks: {lan: 1Gbit/s}
nodes: {node1: {memory: 1GiB, nics: [lan], disks: [1GiB]}}
images: {plain: {folder: root, files: [{from: root/file, to: /added}, {program: checker, to: /checker}]}}
resources: {lock: {holders: 1, survives: 1min, replica: {of: own, every: 1s}}}
vms:
  db: {node: node1, memory: 96MiB, nics: [lan], guest: {image: plain, services: {store: {run: serves, offers: [{run: print 1, timeout: 1s}]}, then: {run: serves, waits-for: [{vm: db, service: store}]}}}}
  peer: {node: node1, memory: 96MiB, disks: [64MiB], nics: [lan], guest: {image: plain, fence-agent: {delay: 1s}, healthy: {run: print 1, timeout: 1s}}}
timeline:
  - {at: 300ms, fault: {machine: db, fence-delay: 1s, for: 100ms}}
  - {segment: {from: peer, to: db, port: 80, connection: 1, phase: data, since: 1ms}, fault: {machine: db, kill: true}}
  - {when: db.ready, workload: {vm: db, servers: db, every: 50ms, for: 500ms, write: "write {value}", read: read}, as: w}
  - {at: 200ms, burst: {workload: w}}
  - {when: db.ready, workload: {vm: db, for: 100ms, run: hang, isolation: serializable, accounts: 2, balance: 1, overdraft: false}, as: own}
  - {at: 250ms, reseed: {seed: 1, spares-first: false}}
  - {at: 260ms, reseed: {seed: 2, after-draws: 2}}
  - {when: db.ready, workload: {template: "*", for: 100ms, setup-timeout: 1s}, as: t}
  - {at: 200ms, burst: {workload: t, commands: [{after: 1ms, run: anytime_a}]}}
  - {when: db.ready, exec: {vm: db, run: print 42}, as: e}
  - {when: e.end, exec: {vm: db, run: print 1, timeout: 1s, repairs: true}}
  - {when: e.end, exec: {vm: db, run: print 1, judged: true, tap: true, always-fails: {tests: 1, status: 2}}}
  - {at: 300ms, fault: {machine: db, stutter: 5ms, for: 100ms}}
  - {at: 300ms, fault: {machine: db, preempt: 5ms, for: 100ms}}
  - {at: 400ms, fault: {machine: db, preempt: 5ms, for: 100ms, pauses: [{thread: 2, site: 7, nth: 2, steps: 100, for: 1ms}]}}
  - {at: 300ms, fault: {machine: peer, call-fails: true, calls: write, error: EIO, times: 1, files: "*.log", for: 100ms}}
  - {at: 500ms, fault: {machine: peer, write-back: journal}}
  - {call: {machine: db, name: fsync, from: 1ms}, fault: {machine: db, kill: true}}
end: {at: 1s}
