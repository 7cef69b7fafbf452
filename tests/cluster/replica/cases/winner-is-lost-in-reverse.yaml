name: the site that has yielded keeps its disks until replication back is complete
extends: ../../../../scenarios/regress/worlds/three-sites.yaml
vary:
  then: [{at: 130s, fault: {machine: office, crash: true, for: 5s}}, {at: 130s, power: {machine: db, do: power-on}}]
sweep: {fault: {machine: branch, crash: true}, at: each record of replica.step}
timeline:
  - {at: 10s, fault: {link: office/lan, down: true, for: 30s}}
  - {at: 11s, fail-over: {vm: db, to: branch, how: unplanned}}
  - {at: 75s, replicate: {vm: db, do: reverse}}
  - $then
  - {at: 140s, fail-over: {vm: db, to: office, how: unplanned}, outcome: any} # It is refused unless the branch has crashed.
  - {at: 160s, power: {machine: db, do: power-on}}
end: {at: 164s}
expect: [db.state == running, db.ledger.damaged == 0, db.replica.split-for < 1min]
accept: [data-loss/db]
