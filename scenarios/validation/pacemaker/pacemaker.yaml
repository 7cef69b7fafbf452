# The measurement for model.yaml: how long Pacemaker's resource has no holder after a power cut.
# Fencing takes no time here, because the model's VM has no LUN to fence. `placed` prints the coordinator.
extends: ../../templates/pacemaker.yaml
name: the failover time of Pacemaker
vary:
  timers: {2.2s: {TOKEN: "1000", CONSENSUS: "1200"}, 6.6s: {TOKEN: "3000", CONSENSUS: "3600"}}
  victim: [1, 2]
vms:
  h1..h2:
    guest:
      fence-agent: {delay: 0s}
      services: {corosync: {env: $timers}, pacemaker: {env: {FENCE_DELAYS: 0s}}}
timeline:
  - when: formed.start
    as: placed
    exec: {vm: h1, run: "crm_resource --move -r web -N h$victim >&2; crmadmin -qD -t 1s 2>&1 | tr -d h"}
  - {when: formed.end, power: {machine: node$victim, do: crash}, as: cut}
end: {at: 26s}
report: [{show: placed.value, heading: coordinator}, web.longest-gap]
expect: [web.holder != h$victim]
