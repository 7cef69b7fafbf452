# The working set needs 0.7 s on this link. Without auto-converge, only a threshold of 800 ms lets it go.
name: Proxmox doubles its downtime limit until a busy VM fits
networks: {lan: 100Mbit/s}
nodes: {n1..n2: {memory: 1GiB, nics: [lan]}}
vms: {db: {node: n1, memory: 16MiB, nics: [lan], guest: {writers: [{pages: 8MiB, touch: 20000/s}]}}}
policy: {like: proxmox, trigger: 0%}
timeline: [{at: 1s, live-migrate: {vm: db, to: n2}, as: move}]
end: {when: move.end, at-most: 1min}
expect:
  - move.outcome == succeeded and move.downtime > 400ms and move.downtime < 900ms
