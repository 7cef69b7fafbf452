# stall: bell.io.longest-stall cam.io.longest-stall lib.io.longest-stall pc1.io.longest-stall
extends: school.yaml
end: {at: 240s}
timeline:
  - {at: 40s, move-storage: {vm: mail, to: fs/ca}, as: m}
  - {at: 48s, fault: {disk: fs/disk1, stuck: true, for: 11s}}
  - {at: 130s, fault: {link: h3/st, down: true, for: 70s}}
