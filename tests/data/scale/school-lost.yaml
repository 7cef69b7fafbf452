# other: f.lost
extends: school.yaml
end: {at: 200s}
timeline:
  - {at: 107s, fault: {machine: [h1, h2, h3, h4], crash: true}}
  - {at: 130s, fail-over: {vm: mail, how: unplanned}, as: f}
