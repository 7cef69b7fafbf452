# For `orrery fuzz`. The guest writes each page only now and then, so a page that is lost or overtaken stays wrong.
# A long switch-over leaves a stream that was given up the time to deliver its pages.
name: live migrations over several streams
hard-guests: true
ranges:
  migration:
    - {transport: smb, streams: 4, switch-over: 5s}
    - {transport: smb, streams: 2, compress: 2, bandwidth: 30Mbit/s, switch-over: 5s}
    - {streams: 3, switch-over: 300ms}
    - {streams: 8, compress: 4}
  policy: [hyper-v, qemu]
policy: {like: $policy, silence-timeout: 4s}
networks:
  smb1..smb2: 40Mbit/s
nodes:
  node1..node3: {memory: 256MiB, nics: [smb1, smb2], migration: $migration, tcp: {send-buffer: 512KiB}}
vms:
  web:
    node: node1
    memory: 4MiB
    guest: {content: {compressible: 30%}, writers: [{pages: 4MiB, touch: 500/s}]}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move, outcome: succeeded}
  - {when: move.end, live-migrate: {vm: web, to: node3}, as: onward, outcome: succeeded}
end: {at: 20s}
expect: [web.state != paused]
