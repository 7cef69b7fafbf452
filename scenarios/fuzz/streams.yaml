# For `orrery fuzz`. The guest writes each page only now and then, so a page that is lost or overtaken stays wrong.
name: live migrations over several streams
ranges:
  migration:
    - {transport: smb, streams: 4}
    - {transport: smb, streams: 2, compress: 2, bandwidth: 10Mbit/s}
    - {streams: 3, switch-over: 300ms}
    - {streams: 8, compress: 4}
  policy: [hyper-v, qemu]
policy: {like: $policy, silence-timeout: 500ms}
networks:
  smb1..smb2: 10Mbit/s
nodes:
  node1..node3: {memory: 256MiB, nics: [smb1, smb2], migration: $migration, tcp: {send-buffer: 512KiB}}
vms:
  web:
    node: node1
    memory: 4MiB
    guest: {content: {compressible: 30%}, writers: [{pages: 4MiB, touch: 200/s}]}
timeline:
  - {at: 1s, live-migrate: {vm: web, to: node2}, as: move}
  - {when: move.end, live-migrate: {vm: web, to: node3}, as: onward}
end: {at: 25s}
expect: [web.state != paused]
