# yaml-language-server: $schema=../../../docs/orrery.schema.json
# Measured with QEMU under KVM inside Orrery: measured.csv has the figures. Nothing here is fitted.
name: QEMU under KVM moves one VM ($case)
extends: ../../profiles/qemu-measured.yaml
vary:                                   # Post-copy begins after a time, or after a round. The last three cases have none.
  - {case: light,       link: 1Gbit/s,   delay: 20us,  touch: 2000/s,  order: uniform,    after: 1ms, rounds: 0, else: post-copy}
  - {case: busy,        link: 1Gbit/s,   delay: 20us,  touch: 50000/s, order: uniform,    after: 1ms, rounds: 0, else: post-copy}
  - {case: sequential,  link: 1Gbit/s,   delay: 20us,  touch: 50000/s, order: sequential, after: 1ms, rounds: 0, else: post-copy}
  - {case: 1ms,         link: 1Gbit/s,   delay: 1ms,   touch: 2000/s,  order: uniform,    after: 1ms, rounds: 0, else: post-copy}
  - {case: 300Mbit-5ms, link: 300Mbit/s, delay: 5ms,   touch: 5000/s,  order: uniform,    after: 1ms, rounds: 0, else: post-copy}
  - {case: quiet,       link: 300Mbit/s, delay: 200us, touch: 100/s,   order: uniform,    after: 1ms, rounds: 0, else: post-copy}
  - {case: 100Mbit,     link: 100Mbit/s, delay: 200us, touch: 1000/s,  order: uniform,    after: 1ms, rounds: 0, else: post-copy}
  - {case: round,       link: 1Gbit/s,   delay: 20us,  touch: 50000/s, order: uniform,    after: 0s,  rounds: 1, else: post-copy}
  - {case: round-2ms,   link: 300Mbit/s, delay: 2ms,   touch: 10000/s, order: sequential, after: 0s,  rounds: 1, else: post-copy}
  - {case: pre-light,   link: 1Gbit/s,   delay: 20us,  touch: 5000/s,  order: uniform,    after: 0s,  rounds: 0, else: abort}
  - {case: pre-busy,    link: 1Gbit/s,   delay: 20us,  touch: 20000/s, order: uniform,    after: 0s,  rounds: 0, else: abort}
  - {case: pre-2ms,     link: 300Mbit/s, delay: 2ms,   touch: 4000/s,  order: uniform,    after: 0s,  rounds: 0, else: abort}
policy: {threshold: 50ms, post-copy-after: $after, rounds: $rounds, when-not-converging: $else, trigger: 0%}
networks:
  lan: {rate: $link, delay: $delay}
vms:
  vm:
    memory: 96MiB
    guest:
      content: {zero: 25%, zero-at: end}
      writers: [{start: 2MiB, pages: 48MiB, touch: $touch, order: $order}]
report: [move.rounds, move.post-copy.wait-time, vm.stolen-time]
