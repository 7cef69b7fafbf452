# yaml-language-server: $schema=../../docs/orrery.schema.json
# A controller of a file server fails. The guests stall until the other has taken over, and lose
# nothing. Then a VM migrates, and a host dies.
name: VMs on a NAS, by $protocol
vary:
  - {protocol: smb, continuous: true}
  - {protocol: nfs, continuous: false}
networks: {lan: 10Gbit/s, storage: 10Gbit/s}
file-servers:
  filer:
    portals: [storage]
    controllers: 2
    disks: [{size: 1TiB, iops: 20000, latency: 1ms, throughput: 1GB/s}]
    shares: {vms: {size: 500GiB, protocol: $protocol, continuous: $continuous}}
nodes:
  hv1..hv3: {memory: 8GiB, nics: [lan, storage]}
clusters:
  prod: {nodes: hv*}
vms:
  web1..web2:
    cluster: prod
    node: hv1..hv2
    memory: 64MiB
    disks: [{size: 20GiB, place: filer/vms, as: vhdx}]
    guest: {ledgers: [{every: 500ms, records: 256}]}
timeline:
  - {at: 5s, fault: {machine: filer/controller1, crash: true}}
  - {at: 20s, live-migrate: {vm: web1, to: hv3}, as: move}
  - {at: 25s, fault: {machine: hv2, crash: true}}
end: {at: 60s}
expect:
  - filer/vms.state == online and filer/vms.takeovers == 1
  - move.outcome == succeeded and web1.restarts == 0 and web1.io.lost-handles == 0
  - web2.failovers == 1 and web2.state == running
  - each(web*.io.failed == 0) and each(web*.ledger.missing == 0)
