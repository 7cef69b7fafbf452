name: a coordinator crashes after many changes of files
networks: {lan: 1Gbit/s}
sans: {array: {portals: [lan], disks: [1GiB], luns: {vms: 256MiB}}}
nodes: {n1..n3: {memory: 16MiB, nics: [lan]}}
clusters: {c: {nodes: n*, volumes: {V: {lun: array/vms, coordinator: n1}}}}
timeline:
  - {at: 3050ms, put-file: {volume: c/V, path: file1, size: 64KiB}}
  - {at: 3100ms, put-file: {volume: c/V, path: file2, size: 64KiB}}
  - {at: 3150ms, put-file: {volume: c/V, path: file3, size: 64KiB}}
  - {at: 3200ms, put-file: {volume: c/V, path: file4, size: 64KiB}}
  - {at: 3250ms, put-file: {volume: c/V, path: file5, size: 64KiB}}
  - {at: 3300ms, put-file: {volume: c/V, path: file6, size: 64KiB}}
  - {at: 3350ms, put-file: {volume: c/V, path: file7, size: 64KiB}}
  - {at: 3400ms, put-file: {volume: c/V, path: file8, size: 64KiB}}
  - {at: 3450ms, put-file: {volume: c/V, path: file9, size: 64KiB}}
  - {at: 3500ms, put-file: {volume: c/V, path: file10, size: 64KiB}}
  - {at: 3550ms, put-file: {volume: c/V, path: file11, size: 64KiB}}
  - {at: 3600ms, put-file: {volume: c/V, path: file12, size: 64KiB}}
  - {at: 3650ms, put-file: {volume: c/V, path: file13, size: 64KiB}}
  - {at: 3700ms, put-file: {volume: c/V, path: file14, size: 64KiB}}
  - {at: 3750ms, put-file: {volume: c/V, path: file15, size: 64KiB}}
  - {at: 3800ms, put-file: {volume: c/V, path: file16, size: 64KiB}}
  - {at: 3850ms, put-file: {volume: c/V, path: file17, size: 64KiB}}
  - {at: 3900ms, put-file: {volume: c/V, path: file18, size: 64KiB}}
  - {at: 3950ms, put-file: {volume: c/V, path: file19, size: 64KiB}}
  - {at: 4000ms, put-file: {volume: c/V, path: file20, size: 64KiB}}
  - {at: 4050ms, put-file: {volume: c/V, path: file21, size: 64KiB}}
  - {at: 4100ms, put-file: {volume: c/V, path: file22, size: 64KiB}}
  - {at: 4150ms, put-file: {volume: c/V, path: file23, size: 64KiB}}
  - {at: 4200ms, put-file: {volume: c/V, path: file24, size: 64KiB}}
  - {at: 4250ms, put-file: {volume: c/V, path: file25, size: 64KiB}}
  - {at: 4300ms, put-file: {volume: c/V, path: file26, size: 64KiB}}
  - {at: 4350ms, put-file: {volume: c/V, path: file27, size: 64KiB}}
  - {at: 4400ms, put-file: {volume: c/V, path: file28, size: 64KiB}}
  - {at: 4450ms, put-file: {volume: c/V, path: file29, size: 64KiB}}
  - {at: 4500ms, put-file: {volume: c/V, path: file30, size: 64KiB}}
  - {at: 6s, fault: {machine: n1, crash: true}}
  - {at: 30s, rename-file: {volume: c/V, path: file30, to: kept}, as: find}
end: {at: 60s}
expect:
  - find.outcome == succeeded
