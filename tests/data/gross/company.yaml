# The company of `orrery new company` loses a host, and then a controller.
extends: ../../../scenarios/templates/company.yaml
scale: 256
accept: [doubtful-estimate] # The test is about the checkup, and not about the figures of the estimate.
clusters: {prod: {volumes: {Volume1: {lun: array/vms, coordinator: hv1}}}}
timeline:
  - {at: 10s, fault: {machine: hv1, crash: true}}
  - {at: 40s, fault: {machine: array/controller1, crash: true}}
  - {at: 41s, checkup: {}}
end: {after-last: 1s, at-most: 24h}
