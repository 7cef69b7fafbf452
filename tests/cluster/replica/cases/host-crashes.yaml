name: a crash needs a resynchronisation only if the VM was running
extends: ../base.yaml
vary: [{stops: 70s, resyncs: 0}, {stops: 115s, resyncs: 1}]
timeline:
  - {at: $stops, power: {machine: db, do: power-off}}
  - {at: 80s, fault: {machine: office, crash: true, for: 10s}}
end: {at: 3min}
expect: [db.replica.resyncs == $resyncs, db.replica.state == replicating]
accept: [still-down/db]
