# In a rebuild a coordinator crashes, a node that gets copies does, or such a drive is pulled or stuck.
extends: ../life.yaml
vary:
  - {item: {at: 7s, fault: {machine: hv1, crash: true, for: 10s}}}
  - {item: {at: 7s, fault: {machine: hv2, crash: true, for: 10s}}}
  - {item: {at: 7s, replace-disk: hv2/disk2}}
  - {item: {at: 7s, fault: {disk: hv2/disk2, dead: true}}}
  - {item: {at: 7s, move-volume: {volume: prod/A, to: hv4}}}
timeline:
  - {at: 2s, fault: {disk: hv2/disk1, dead: true}}
  - $item
end: {at: 70s}
expect:
  - hv2/disk1.pool-allocated == 0B and each(prod/*.health == healthy)
