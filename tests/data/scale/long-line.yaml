# other: copy.duration
# bytes: lan.bytes
extends: base.yaml
networks: {lan: {rate: 1Gbit/s, delay: 4ms}}
timeline:
  - {at: 1s, tcp-bulk: {from: node1, to: node2, bytes: 2GiB}, as: copy}
