# requests: files.io.done
# stall: files.io.longest-stall wiki.io.longest-stall
extends: clinic.yaml
timeline:
  - {at: 47s, fault: {disk: array/disk1, throttle: 2MB/s, for: 50s}}
  - {at: 120s, fault: {disk: nas/disk1, latency: 3s, for: 25s}}
end: {at: 200s}
