# The target of a migration cannot take the disks of a replicated VM, and gives the VM back.
name: a Proxmox VE cluster with replicated local storage
networks:
  lan: {rate: 1Gbit/s, delay: 2ms}
nodes:
  pve1..pve3:
    memory: 64MiB
    nics: [lan]
    disks: [{size: 1GiB, model: flash, latency: 20ms}]
    dirty-log: write-protect
    disk-timeout: 3min
    reserve: {size: 64KiB}
    clock: {offset: -1h}
    migration: {max-outgoing: 1, switch-over: 5s}
clusters:
  lab:
    nodes: pve*
    version: proxmox
    isolation: 5s
    ha:
      shutdown-policy: failover
      lock-timeout: 20s
      round: 2s
      rules: [{resources: db, nodes: {pve2: 2, pve3: 1}, strict: true}]
    when-isolated: pause
    heartbeat: {interval: 500ms}
    failover: {reboot-wait: 10s}
vms:
  db:
    cluster: lab
    node: pve2
    memory: 1MiB
    disks: [{size: 16MiB, as: fixed-vhd}]
    guest: {ledgers: [{every: 1s}]}
    replica: {to: pve3, every: 1min, compress: false, first-copy: {rate: 8Mbit/s}}
    failover: {offline-action: save}
  web:
    cluster: lab
    node: pve3
    memory: 1MiB
    ha: started
    disks: [{size: 1MiB}]
    guest:
      io:
      - {rate: 1/s, writes: 50%, size: 68KiB, burst: 80, depth: 80, flush-every: 3, phases: [{at: 4.9s, for: 1500ms, rate: 15/s}]}
    replica: {to: pve2, every: 1min, first-copy: done}
    failover: {offline-action: save}
seed: 440914
policy: {like: hyper-v, throttle-first: 50%}
thresholds:
  cached-blocks: 4
  unflushed-writes: 2
  move-copies: 2
  replica-request: 64KiB
  recovery-point: 40s
  journal-blocks: 48
  step-blocks: 2
  map-extents: 1
  log-message: 512B
  move-rest: 2
  bitmap-pages: 2
accept: [added-faults]
timeline:
- {at: 5s, live-migrate: {vm: db, to: pve3, over: ["lan"]}, outcome: any}
- {call: {machine: "pve2", name: rt_vm_disks_acquire, in: "migration_target_take_disks", task: "migration-visitor", after: "replica.step take over"}, nth: 1, fault: {machine: pve2, call-fails: true, for: 12s}, as: fuzz1}
end: {at: 210s}
expect: [db.state == running, web.state == running]
