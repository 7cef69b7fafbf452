# yaml-language-server: $schema=orrery.schema.json
# A drive dies, and nobody replaces it. When are there three copies again?
extends: hyperconverged.yaml
name: a drive dies
timeline:
  - {at: 10s, fault: {disk: hv2/disk3, dead: true}}
end: {when: hv2/disk3.pool-allocated == 0B and each(prod/*.health == healthy), at-most: 4h}
expect:
  - each(prod/*.health == healthy)
