# For `orrery fuzz`: a cluster waits for silent nodes and guests, by clocks that differ as much as it allows.
name: the timers of a cluster run on unequal clocks
hard-guests: true
ranges:
  isolation: [20s, 0s]
networks: {lan: {rate: 100Mbit/s, delay: 1ms}}
nodes:
  slow: {memory: 16MiB, nics: [lan], clock: {drift: -100000ppm}}
  fast1..fast2: {memory: 16MiB, nics: [lan], clock: {drift: 100000ppm}}
clusters:
  office:
    nodes: [fast1, fast2, slow]
    clock-error: 100000ppm
    isolation: $isolation
    failover: {start-wait: 10s}
vms:
  app1..app3: {cluster: office, memory: 128KiB, failover: {heartbeat-timeout: 5s}}
end: {at: 10s}
expect: [office.quorum]
