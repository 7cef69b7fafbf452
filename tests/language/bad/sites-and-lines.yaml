sites:
  head: [hv*, desk]
  branch: [dr1, hv2]
  empty: [visitor]
networks:
  lan: {rate: 1Gbit/s, switches: 2}
  far: 1Gbit/s
  island: 1Gbit/s
  direct: {rate: 1Gbit/s, kind: cable, switches: 2}
lines:
  wan: {between: [lan, far], rate: 10Mbit/s}
  loose: {between: [lan], rate: 10Mbit/s}
  loop: {between: [far, far], rate: 10Mbit/s}
  wired: {between: [lan, direct], rate: 10Mbit/s}
nodes:
  hv1..hv2: {memory: 1GiB, nics: [lan, direct]}
  dr1: {memory: 1GiB, nics: [far]}
clients:
  desk: {nics: [lan]}
  visitor: {nics: [island]}
clusters:
  prod: {nodes: hv*, preferred-site: empty, migration-networks: [direct], networks: {direct: none}}
timeline:
  - {at: 1s, ping: {from: visitor, to: hv1}}
  - {at: 1s, fault: {switch: lan/3, crash: true}}
  - {at: 1s, fault: {line: wan, hang: true}}
  - {at: 1s, fault: {site: head, crash: true, partition: true}}
  - {at: 1s, fault: {site: head, partition: true, and: dr1}}
