extends: shop.yaml
timeline:
  - {at: 33s, replace-disk: p2/disk1}
  - {at: 36s, fault: {machine: p3, crash: true, for: 50s}}
  - {at: 40s, live-migrate: {vm: erp, to: p4}, as: move}
end: {at: 4min}
