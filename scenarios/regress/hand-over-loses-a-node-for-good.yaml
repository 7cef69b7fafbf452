# The migration never ended, and neither did a run that waited for it.
name: a node of a hand-over between lone hosts never answers again
networks: {lan: {rate: 1Gbit/s, delay: 1ms}}
nodes:
  h1..h4: {memory: 16MiB, nics: [lan]}
vms:
  a: {node: h1, memory: 256KiB}
  b: {node: h3, memory: 256KiB}
timeline:
  - {at: 1s, live-migrate: {vm: a, to: h2}, as: one}
  - {when: one.step == resume, fault: {machine: h2, freeze: true}}
  - {at: 1s, live-migrate: {vm: b, to: h4}, as: two, outcome: failed}
  - {when: two.step == resume, fault: {machine: h3, crash: true}}
end: {at: 6min}
expect: [one.outcome == failed, two.total-time < 6min]
accept: [still-down/a, still-down/b]
