# Nobody has missed hv1 yet when the other copy is pulled. The VM has to wait for hv1, and no oracle objects.
extends: ../small.yaml
clusters:
  prod: {volumes: {V: {pause-after: 3s, pause-limit: 3s, after-limit: restart}}}
timeline:
  - {at: 10s, fault: {machine: hv1, freeze: true, for: 100s}}
  - {at: 11s, replace-disk: hv2/disk1}
end: {at: 150s}
expect:
  - prod/V.health == healthy and db.state == running
