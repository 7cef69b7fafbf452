# The link that is left leads to no partner, so the fault parts the two nodes. The witness may go to either, and the VM
# is no bystander.
name: pair loses its only common network
networks: {lan: 1Gbit/s, beat: 100Mbit/s, san: {rate: 1Gbit/s, delay: 1ms}}
sans:
  array:
    portals: [san]
    controllers: 2
    path-timeout: 6s
    disks: [{size: 2GiB, model: sas-15k, lazy-cache: true}]
    luns: {data: 128MiB, vote: 512MiB}
nodes:
  left: {memory: 32MiB, nics: [lan, beat, san]}
  right: {memory: 32MiB, nics: [beat, san]}
clusters:
  shop:
    nodes: [left, right]
    witness: array/vote
    quorum: dynamic
    isolation: 0s
    heartbeat: {interval: 500ms, threshold: 6}
vms:
  books: {cluster: shop, node: right, memory: 256KiB}
timeline:
- {at: 4s, shut-down: {machine: left, for: 4s}}
- {at: 600ms, fault: {link: left/beat, down: true, for: 5s}}
end: {at: 10s}
