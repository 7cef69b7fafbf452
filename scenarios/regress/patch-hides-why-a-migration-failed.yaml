# All nodes are up, and the migrations of a patch and of a move do not converge. That is their cause.
name: a patch and a move have the cause of their failed migration
networks: {lan: 10Mbit/s}
policy: {like: kubevirt}
nodes: {n1..n3: {memory: 64MiB, nics: [lan]}}
clusters: {c: {nodes: n*}}
vms:
  busy: {cluster: c, node: n1, memory: 4MiB, guest: {writers: [{pages: 3MiB, touch: 2000/s, order: sequential}]}}
timeline:
  - {at: 5s, patch: {cluster: c, reboot: 5s}, as: night}
  - {when: night.end, move-vm: busy, as: move}
end: {when: move.end, at-most: 1h}
expect:
  - night.outcome == failed and night.cause == no-convergence
  - move.outcome == failed and move.cause == no-convergence
