name: a node loses the LUN of its VM for good
extends: ../../../scenarios/fuzz/own-luns.yaml
timeline:
  - {at: 10s, fault: {link: node1/storage, down: true}}
  - {at: 11s, checkup: {}}
end: {at: 20min}
