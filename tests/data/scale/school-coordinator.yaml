# doubted: pc1.io.longest-stall pc3.io.longest-stall pc4.io.longest-stall
extends: school.yaml
end: {at: 7min}
timeline:
  - {at: 38s, fault: {machine: h2, crash: true}}
  - {at: 45s, drain: h1, as: d}
