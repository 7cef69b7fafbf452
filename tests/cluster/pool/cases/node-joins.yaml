# A node brings its drives along, and one that is evicted has them rebuilt.
extends: ../life.yaml
clusters: {prod: {joins-later: hv4}}
timeline:
  - {at: 2s, join: hv4}
  - {when: each(hv4/disk*.pool-allocated >= 38MiB), delay: 2s, evict: hv2, as: leave}
end: {at: 70s}
expect:
  - {always: leave.start or each(prod/*.health == healthy)}
  - each(hv2/disk*.pool-allocated == 0B) and each(prod/*.health == healthy)
