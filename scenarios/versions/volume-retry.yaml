# yaml-language-server: $schema=../../docs/orrery.schema.json
# A volume that no node reaches for a minute has failed. Windows then tries it only at intervals, however
# soon the array is back.
name: the array is away for $away under the version $version
extends: worlds/office.yaml
vary:
  - {version: none, away: 2min, least: 100s, most: 3min}
  - {version: 2022, away: 50s, least: 30s, most: 1min}
  - {version: 2022, away: 2min, least: 11min, most: 12min}
  - {version: 2022, away: 12min, least: 21min, most: 22min}
  - {version: 2025, away: 2min, least: 16min, most: 17min}
clusters:
  office: {version: $version}
vms:
  db: {guest: {io: [{rate: 1/s, writes: 100%}]}}
timeline:
  - {at: 5s, fault: {switch: storage, crash: true, for: $away}}
end: {after-last: calm}
expect:
  - db.io.longest-stall > $least and db.io.longest-stall < $most
  - db.state == running and db.restarts == 0 and db.away < $most
  - office/Volume1.state == direct
