# With `two_node`, each side of a partition keeps quorum and fences the other. If both requests reach the fence device
# before either takes effect, both nodes lose power. The control delays one request with `pcmk_delay_base`.
# The requests come 1.75 s apart, so the race needs a slower device than the template's.
extends: ../templates/pacemaker.yaml
name: two Pacemaker nodes do not fence each other
vary: {delay: [0s, 10s]}
vms:
  h1..h2:
    guest:
      fence-agent: {delay: 3s}
      services: {pacemaker: {env: {FENCE_DELAYS: "h1:$delay;h2:0s"}}}
expect:
  - never: h1.fenced-mutually > 0
