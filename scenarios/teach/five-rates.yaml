# yaml-language-server: $schema=../../docs/orrery.schema.json
# The guest of the first lesson writes at five rates, and the wire carries 28.7 pages a second. At which of them does it converge?
# D/R is 0.2, 0.5, 0.75, 1 and 1.5. Say for each how many rounds it takes until less than 100 ms, three pages, is left; then run it.
extends: converges.yaml
name: five guests, each faster than the one before
vary: {written: [6/s, 14/s, 21/s, 29/s, 43/s]}
vms: {toy: {guest: {writers: [{pages: 1MiB, touch: $written, order: sequential}]}}}
report: [{show: move.rounds, heading: rounds}, {show: move.pages-sent, heading: pages sent}, {show: move.total-time, heading: total time}, {show: move.downtime, heading: downtime}]
expect: null
accept: [outage/toy]   # the table shows the pause
