# yaml-language-server: $schema=../../docs/orrery.schema.json
# Both makers' processors have this `cpu-type`. Hyper-V refuses the migration all the same, and a drain
# finds no target. The VM may boot on either maker's, and then stays with that one.
name: a VM between Intel and AMD under the version $version
vary:
  - {version: none, outcome: succeeded, drained: succeeded}
  - {version: 2022, outcome: refused, drained: failed}
networks: {lan: 1Gbit/s}
nodes:
  intel1: {memory: 1GiB, nics: [lan], cpu: intel/icelake}
  amd1..amd2: {memory: 1GiB, nics: [lan], cpu: amd/zen3}
clusters:
  office: {nodes: [intel1, amd1, amd2], version: $version}
vms:
  web: {cluster: office, node: intel1, memory: 4MiB, guest: {cpu-type: x86-64-v2}}
  db: {cluster: office, node: intel1, memory: 4MiB, guest: {cpu-type: x86-64-v2}, failover: {offline-action: shut-down}}
timeline:
  - {at: 5s, live-migrate: {vm: web, to: amd1}, as: across}
  - {at: 15s, fail-over: {vm: db, to: amd1}}
  - {at: 30s, live-migrate: {vm: db, to: amd2}, as: within}
  - {at: 40s, live-migrate: {vm: db, to: intel1}, as: back}
  - {at: 50s, drain: intel1, as: empty}
expect:
  - across.outcome == $outcome and back.outcome == $outcome and empty.outcome == $drained
  - within.outcome == succeeded and web.restarts == 0
