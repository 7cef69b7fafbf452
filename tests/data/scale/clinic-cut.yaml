# doubted: till.io.longest-stall
extends: clinic.yaml
sans: {array: {paths: failover-only}}
timeline:
  - {at: 0s, ping: {from: desk, to: sql, every: 500ms}, as: ping}
  - {at: 35s, redirect: c/V1}
  - {at: 80s, fault: {between: h1, and: [h2, h3], partition: true, for: 14s}}
  - {at: 140s, fault: {link: h1/sa, down: true}}
end: {at: 200s}
