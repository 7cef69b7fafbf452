# yaml-language-server: $schema=../../docs/orrery.schema.json
# Up to 2012 R2 a VM outlasts a minute without its volume. From 2016 on it is then paused, for half
# an hour at most. It starts again when the volume is back, except in 2025. Here the volume returns with
# its array; volume-retry.yaml shows how long Windows leaves it offline.
name: the array is away for $away
extends: worlds/office.yaml
vary:
  - {version: 2012-r2, away: 40s, pauses: 0, restarts: 0, state: running, end: 90s}
  - {version: 2012-r2, away: 2min, pauses: 0, restarts: 1, state: running, end: 3min}
  - {version: 2016, away: 2min, pauses: 1, restarts: 0, state: running, end: 3min}
  - {version: 2019, away: 33min, pauses: 1, restarts: 1, state: running, end: 35min}
  - {version: 2025, away: 33min, pauses: 1, restarts: 0, state: powered-down, end: 35min}
clusters:
  office: {version: $version, volumes: {Volume1: {retry-after: 0s}}}
timeline:
  - {at: 5s, fault: {switch: storage, crash: true, for: $away}}
end: {at: $end}
expect:
  - db.io.pauses == $pauses and db.restarts == $restarts and db.state == $state
