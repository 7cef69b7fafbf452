# yaml-language-server: $schema=../../docs/orrery.schema.json
# MPIO removes a LUN 20 s after its last path has timed out, and fails the requests that wait. With a
# single path, they wait for the node's `disk-timeout` of a minute.
name: an array with $controllers controllers is away for $away under the version $version
vary:
  - {version: none, controllers: 2, away: 45s, errors: db.io.failed == 0}
  - {version: 2022, controllers: 1, away: 45s, errors: db.io.failed == 0}
  - {version: 2022, controllers: 2, away: 20s, errors: db.io.failed == 0}
  - {version: 2022, controllers: 2, away: 45s, errors: db.io.failed > 0}
networks: {storage: 1Gbit/s}
sans:
  array: {portals: [storage], controllers: $controllers, disks: [10GiB], luns: {db: 1GiB}}
nodes:
  host: {memory: 1GiB, nics: [storage], version: $version}
vms:
  db:
    node: host
    memory: 16MiB
    disks: [{size: 64MiB, place: array/db}]
    guest: {io: [{rate: 1/s, writes: 50%}]}
timeline:
  - {at: 10s, fault: {link: host/storage, down: true, for: $away}}
end: {at: 2min}
expect:
  - $errors
  - db.io.longest-stall < 1min and db.state == running
