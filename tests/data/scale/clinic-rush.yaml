extends: clinic.yaml
timeline:
  - {at: 7s, backup: c/V1, as: backup}
  - {at: 11s, drain: h1, as: drain}
  - {at: 13s, move-storage: {vm: files, to: c/V2}, as: move}
end: {after-last: 15s}
