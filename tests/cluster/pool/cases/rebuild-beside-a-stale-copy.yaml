# The new copies get the marks of what a node that is down has missed (P10).
extends: ../life.yaml
clusters: {prod: {pool: {region: 4KiB}, volumes: {B: {mirror: 3}}}}
timeline:
  - {at: 2s, fault: {machine: hv4, crash: true, for: 38s}}
  - {at: 15s, fault: {disk: hv2/disk1, dead: true}}
  - {at: 38s, move-volume: {volume: prod/A, to: hv2}}
end: {at: 80s}
expect:
  - hv2/disk1.pool-allocated == 0B and each(prod/*.health == healthy)
