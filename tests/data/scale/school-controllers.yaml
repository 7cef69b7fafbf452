# stall: cam.io.longest-stall lib.io.longest-stall
extends: school.yaml
end: {at: 200s}
timeline:
  - {at: 57s, fault: {machine: box/controller1, crash: true}}
  - {at: 121s, fault: {machine: fs/controller1, crash: true}}
