# The head office loses power, and a recovery plan starts its VMs at the branch, group by group.
# What it teaches: the downtime is the wait for a decision, plus the slowest boot of each group, plus
# the steps by hand.
name: a recovery plan
networks: {lan: 1Gbit/s, san: 10Gbit/s}
sans: {array: {portals: [san], disks: [1TiB], luns: {data: {size: 500GiB}}}}
nodes:
  hv1..hv2: {memory: 8GiB, nics: [lan, san]}
  branch: {memory: 8GiB, nics: [lan], disks: [500GiB]}
clusters: {office: {nodes: hv*, version: "2022", volumes: {vms: {lun: array/data}}}}
vms:
  dc:
    cluster: office
    memory: 64MiB
    disks: [{size: 1GiB, place: office/vms}]
    failover: {boot-time: 20s, priority: high}
    replica: {to: branch, every: 30s, first-copy: done}
  db:
    cluster: office
    memory: 64MiB
    disks: [{size: 1GiB, place: office/vms}]
    guest: {ledgers: [{every: 1s}]}
    failover: {boot-time: 40s, start-after: dc}
    replica: {to: branch, every: 30s, first-copy: done}
  web1..web2:
    cluster: office
    memory: 64MiB
    disks: [{size: 1GiB, place: office/vms}]
    failover: {boot-time: 10s, start-after: db}
    replica: {to: branch, every: 30s, first-copy: done}
timeline:
  - {at: 50s, fault: {machine: [hv1, hv2, array], crash: true}, as: loss}
  - at: 3min
    recover:
      how: unplanned
      groups:
        - dc
        - {vms: db, title: data, then: 1min}
        - [web1, web2]
    as: plan
end: {when: plan.end, then: 10s}
expect:
  - plan.outcome == succeeded
  - plan.downtime < 5min
  - plan.lost < 30s
