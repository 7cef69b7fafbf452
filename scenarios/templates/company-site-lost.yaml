# yaml-language-server: $schema=orrery.schema.json
# The head office burns down, and the database starts at the branch. How much is lost?
extends: company.yaml
name: the site is lost
timeline:
  - {at: 7min, fault: {site: head, crash: true}, as: fire}
  - {at: 10min, fail-over: {vm: sql, to: replica, how: unplanned}, as: rescue}
expect:
  - rescue.outcome == succeeded and sql.node == dr1
  - rescue.lost < 6min
accept: [still-down, unreachable/sql]   # only sql has a replica, which runs on the network of the branch
