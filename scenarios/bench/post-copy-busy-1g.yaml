# yaml-language-server: $schema=../../docs/orrery.schema.json
# The VM of migrate-busy-1g.yaml moves by post-copy alone.
name: post-copy-busy-1g
policy: {post-copy-after: 1ms}
networks:
  wire: {rate: 1Gbit/s, delay: 5us, kind: cable}
nodes:
  node1..node2: {memory: 8GiB, nics: [wire]}
vms:
  web:
    node: node1
    memory: 1GiB
    guest:
      writers:
        - {pages: 878MiB, touch: 15259/s, order: uniform}    # 62.5 MB/s over 921 MB
timeline:
  - {at: 500ms, live-migrate: {vm: web, to: node2, over: [wire]}, as: move}
end: {when: move.end, then: 1s, at-most: 10min}
expect:
  - web.node == node2
  - move.outcome == succeeded
  - move.post-copy.pages > 260000
